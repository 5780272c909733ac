import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { slug } from 'github-slugger'
import { defineConfig } from 'vitepress'
import { BASE, filesIn, HTML, PAGES, PROJECT, read, TARGET } from '../lib/files.js'
import { diagrams, literalBraces, repositoryLinks } from '../lib/markdown.js'
import { sidebar } from '../lib/sidebar.js'

// Not the views of source files and directories.
const writtenPages = filesIn(PAGES)
    .filter((path) => path.endsWith('.md') && existsSync(join(PROJECT, path)))
    .map((path) => ({ path, markdown: read(PAGES, path) }))

export default defineConfig({
    title: 'Mandate',
    description: 'Leader election in which a replaced leader cannot write, for the JVM and for every client that speaks etcd v3.',
    base: BASE,
    srcDir: PAGES,
    outDir: HTML,
    cacheDir: join(TARGET, 'cache'),
    metaChunk: true,
    // lib/links.js checks them, with their anchors, when the Javadoc is there too.
    ignoreDeadLinks: true,
    head: [['link', { rel: 'icon', href: `${BASE}logo.svg` }]],
    markdown: {
        anchor: { slugify: (heading) => slug(heading) },
        attrs: { disable: true },
        config: (markdown) => markdown.use(repositoryLinks).use(literalBraces).use(diagrams),
    },
    // The largest chunk is the index, which is loaded at the first search.
    vite: { build: { chunkSizeWarningLimit: 1500 } },
    themeConfig: {
        logo: '/logo.svg',
        search: { provider: 'local', options: { detailedView: true } },
        outline: [2, 3],
        nav: [
            { text: 'Library', link: '/docs/library/session-guarded-jobs', activeMatch: '/docs/library/' },
            { text: 'Server', link: '/docs/server/install', activeMatch: '/docs/server/' },
            { text: 'Verification', link: '/docs/verification' },
            { text: 'Performance', link: '/docs/performance' },
            { text: 'Architecture', link: '/ARCHITECTURE' },
            // With a target the browser loads the page, and not VitePress.
            { text: 'Javadoc', link: '/api/index.html', target: '_self' },
        ],
        sidebar: sidebar(writtenPages),
        footer: { message: 'Apache License 2.0' },
    },
})
