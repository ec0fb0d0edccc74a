// A ZIP archive of objects. Keys are untrusted, so each gets a name that is safe to unpack on any system.

// JSZip is no module, and defines a global name instead.
import './jszip.js';

const UNSAFE = /[\p{Cc}\p{Bidi_Control}\\:*?"<>|]|[. ]$|^$/gu;
const WINDOWS_DEVICE = /^(?=(con|prn|aux|nul|com[\d¹²³]|lpt[\d¹²³]) *(\.|$))/i;

/** Most file systems allow 255 bytes. The rest is for the number that tells equal names apart. */
const MAX_NAME_BYTES = 240;

/** JSZip writes parts of 16 KiB. */
const PARTS_PER_BLOB = 256;

/** The times that ZIP can express. */
const EARLIEST = new Date(1980, 0, 2).getTime();
const LATEST = new Date(2099, 0, 1).getTime();

/**
 * Returns a name that stays within its folder. "." and ".." change too, because they end with a dot.
 *
 * @param {string} part
 */
function safeName(part) {
  const { read } = new TextEncoder().encodeInto(part, new Uint8Array(MAX_NAME_BYTES));
  return part.slice(0, read).replace(UNSAFE, '_').replace(WINDOWS_DEVICE, '_');
}

export class Archive {
  #zip = new (Reflect.get(globalThis, 'JSZip'))();

  /** @type {Map<string, string>} the name of each folder of keys */
  #folders = new Map();
  /** @type {Set<string>} the names so far, as a file system that ignores case and normalization sees them */
  #taken = new Set();

  /**
   * Returns an unused name in a folder of the archive.
   *
   * @param {string} parent
   * @param {string} part
   */
  #claim(parent, part) {
    for (let number = 1; ; number += 1) {
      const name = parent + safeName(part).replace(/(?=(\.[^.]*)?$)/, number > 1 ? ` (${number})` : '');
      const folded = name.normalize().toUpperCase();
      if (!this.#taken.has(folded)) {
        this.#taken.add(folded);
        return name;
      }
    }
  }

  /**
   * @param {string} key
   * @param {boolean} isEmpty an empty object whose key ends with a slash is a folder
   */
  #nameOf(key, isEmpty) {
    const parts = key.split('/');
    const last = parts.pop() ?? '';
    const parent = parts.reduce((above, part) => {
      const folder = this.#folders.get(above + part) ?? `${this.#claim(above, part)}/`;
      this.#folders.set(above + part, folder);
      return folder;
    }, '');
    return last === '' && isEmpty ? parent : this.#claim(parent, last);
  }

  /**
   * @param {string} key relative to the archive's root
   * @param {import('./bulk.js').Version} version
   * @param {Blob} content
   */
  add(key, { id, modified, isLatest }, content) {
    const name = this.#nameOf(isLatest ? key : key.replace(/(?=(\.[^./]*)?$)/, ` (version ${id})`), content.size === 0);
    // A ZIP file has local times, but JSZip writes those of UTC.
    const time = modified.getTime() - modified.getTimezoneOffset() * 60_000;
    if (name) this.#zip.file(name, content, { date: new Date(Math.min(LATEST, Math.max(EARLIEST, time))), createFolders: false });
  }

  /**
   * Returns the archive. Its parts become blobs as they are written, because the browser can keep those on its disk.
   *
   * @returns {Promise<Blob>}
   */
  finish() {
    /** @type {Blob[]} */
    const blobs = [];
    /** @type {Uint8Array<ArrayBuffer>[]} */
    const parts = [];
    return new Promise((resolve, reject) => {
      this.#zip.generateInternalStream({ type: 'uint8array' })
        .on('data', (/** @type {Uint8Array<ArrayBuffer>} */ part) => {
          if (parts.push(part) === PARTS_PER_BLOB) blobs.push(new Blob(parts.splice(0)));
        })
        .on('error', reject)
        .on('end', () => resolve(new Blob([...blobs, ...parts])))
        .resume();
    });
  }
}
