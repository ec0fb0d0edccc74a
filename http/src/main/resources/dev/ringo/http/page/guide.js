// A page of the documentation that comes with the node, such as guide.html?operations/space#disk-full.

import { marked } from './marked.js';

const page = location.search.slice(1);
const container = document.querySelector('main');
const response = /^[a-z0-9/-]+$/.test(page) ? await fetch(`/page/docs/${page}.md`) : { ok: false };
if (response.ok) {
  container.innerHTML = marked.parse(await response.text());
  document.title = `${container.querySelector('h1')?.textContent} – Ringo`;
  for (const heading of container.querySelectorAll('h2, h3, h4')) {
    heading.id = heading.textContent.toLowerCase().replace(/[^\w -]/g, '').replaceAll(' ', '-');
  }
  for (const link of container.querySelectorAll('a[href]')) {
    const target = new URL(link.getAttribute('href'), `${location.origin}/page/docs/${page}.md`);
    const other = /^\/page\/docs\/([a-z0-9/-]+)\.md$/.exec(target.pathname);
    if (other) link.href = `/page/guide.html?${other[1]}${target.hash}`;
    else if (target.origin === location.origin) link.removeAttribute('href');
  }
  document.getElementById(location.hash.slice(1))?.scrollIntoView();
} else {
  container.textContent = 'There is no such page.';
}
