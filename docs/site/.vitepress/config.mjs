// Renders the repository's Markdown pages as a site. Built by scripts/site.
import { existsSync, readFileSync, readdirSync } from 'node:fs'
import { dirname, relative, resolve } from 'node:path'
import { fileURLToPath } from 'node:url'
import { defineConfig } from 'vitepress'

const root = fileURLToPath(new URL('../../..', import.meta.url))
const read = file => readFileSync(resolve(root, file), 'utf8')
const icon = 'data:image/svg+xml,' + encodeURIComponent(read('http/src/main/resources/dev/ringo/http/page/icon.svg'))

/** An entry of the side bar, with the page's first heading as its text. */
const page = name => ({
  text: /^# (.*)$/m.exec(read(name + '.md'))[1],
  link: '/' + name.replace(/README$/, ''),
})
const group = (text, pages) => ({ text, items: pages.map(page) })

/** The sections of the table of contents, each with the pages that it links to. */
const sections = read('docs/README.md').split(/^## /m).slice(1).map(section =>
  group(section.split('\n')[0], [...section.matchAll(/\]\(([\w/-]+)\.md\)/g)].map(link => 'docs/' + link[1])))

/** Guesses the language of an indented code block. */
function languageOf(text) {
  if (text.startsWith('$ ')) return 'shellsession'
  if (text.startsWith('<')) return 'xml'
  return /[;{]$/m.test(text) ? 'java' : 'txt'
}

function adaptForSite(markdown) {
  markdown.core.ruler.push('for-the-site', ({ tokens, env }) => {
    for (const token of tokens) {
      if (token.type === 'code_block') {
        Object.assign(token, { type: 'fence', tag: 'code', info: languageOf(token.content) })
      }
      const links = (token.children ?? []).filter(child => child.type.startsWith('link_'))
      for (let i = 0; i < links.length; i += 2) {
        adapt(links[i], links[i + 1], env.realPath ?? env.path)
      }
    }
  })
}

/** Rewrites a link. The site contains only pages, so links to other files become plain text. */
function adapt(open, close, from) {
  const [path, ...anchor] = open.attrGet('href').split('#')
  if (!path || /^\w+:/.test(path)) return
  if (path.endsWith('.md')) {
    open.attrSet('href', [path.replace(/README\.md$/, 'index.md'), ...anchor].join('#'))
  } else if (existsSync(resolve(dirname(from), path))) {
    Object.assign(open, { tag: 'span', attrs: null })
    close.tag = 'span'
  } else {
    throw new Error(`${from} links to ${path}, which does not exist`)
  }
}

/** Fails if links lead to headings that their pages do not have. */
function checkAnchors({ outDir }) {
  const files = readdirSync(outDir, { recursive: true }).filter(file => file.endsWith('.html'))
  const pages = new Map(files.map(file => [resolve(outDir, file), readFileSync(resolve(outDir, file), 'utf8')]))
  const dead = new Set()
  for (const [file, html] of pages) {
    for (const [, path, anchor] of html.matchAll(/href="([^":#]*)#([^"]+)"/g)) {
      const target = path ? resolve(dirname(file), path.replace(/(^|\/)$/, '$1index.html')) : file
      if (!pages.get(target)?.includes(`id="${anchor}"`)) {
        dead.add(`${relative(outDir, file)} links to ${path}#${anchor}, which does not exist`)
      }
    }
  }
  if (dead.size > 0) throw new Error([...dead].join('\n'))
}

export default defineConfig({
  title: 'Ringo',
  description: 'A replicated store for records that never change',
  lang: 'en',
  srcDir: '../..',
  srcExclude: ['{bom,core,docs/site,http/src,http/target,journal,node,sharding,target,testkit}/**'],
  rewrites: page => page.replace(/README\.md$/, 'index.md'),
  outDir: '../../target/site',
  cacheDir: '../../target/site-cache',
  cleanUrls: false,
  head: [['link', { rel: 'icon', href: icon }]],
  buildEnd: checkAnchors,
  vite: {
    // The pages are outside this directory, so they cannot resolve its packages.
    plugins: [{
      name: 'packages-of-the-site',
      enforce: 'pre',
      resolveId: (id, importer, { ssr }) => (ssr && /^vue(\/|$)/.test(id) ? { id, external: true } : undefined),
    }],
  },
  markdown: {
    // Matches GitHub's anchors.
    anchor: { slugify: heading => heading.toLowerCase().replace(/[^\p{L}\p{N}_ -]/gu, '').replaceAll(' ', '-') },
    config: adaptForSite,
    codeTransformers: [
      {
        // The button copies commands without their output.
        line(node, number) {
          if (this.options.lang === 'shellsession' && !this.source.split('\n')[number - 1].startsWith('$ ')) {
            this.addClassToHast(node, 'vp-copy-ignore')
          }
        },
      },
    ],
  },
  themeConfig: {
    logo: icon,
    search: {
      provider: 'local',
      options: {
        // Exclude contributor pages from the search index.
        _render: (text, env, markdown) =>
          /^(CHANGELOG|docs\/design)/.test(env.relativePath) ? '' : markdown.render(text, env),
      },
    },
    outline: [2, 3],
    sidebar: [
      page('README'),
      page('docs/README'),
      ...sections,
      group('Contributors', ['CONTRIBUTING', 'SECURITY', 'CHANGELOG']),
    ],
  },
})
