import { cpSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { gzipSync } from 'node:zlib'
import { build } from 'vitepress'
import { BASE, filesIn, HTML, PAGES, PROJECT, SITE, TARGET } from './files.js'
import { buildJavadoc } from './javadoc.js'
import { checkLinks } from './links.js'
import { collectPages } from './pages.js'

function printSize(part, files) {
    const contents = files.map((file) => readFileSync(join(HTML, file)))
    const megabytes = (buffers) => (buffers.reduce((sum, { length }) => sum + length, 0) / 1e6).toFixed(1)
    const pages = files.filter((file) => file.endsWith('.html')).length
    const compressed = contents.map((content) => gzipSync(content))
    console.log(`${part}: ${pages} pages, ${megabytes(contents)} MB, ${megabytes(compressed)} MB with gzip`)
}

rmSync(TARGET, { recursive: true, force: true })
collectPages(PROJECT, readdirSync(PROJECT).filter((file) => file.endsWith('.md')), PAGES)
for (const own of ['index.md', 'public']) cpSync(join(SITE, own), join(PAGES, own), { recursive: true })
await build(SITE)
buildJavadoc(join(HTML, 'api'))

printSize('Documentation', filesIn(HTML).filter((file) => !file.startsWith('api/')))
printSize('Javadoc', filesIn(HTML).filter((file) => file.startsWith('api/')))
const { count, problems } = checkLinks(HTML, BASE)
problems.forEach((problem) => console.error(problem))
console.log(`${count} links checked, ${problems.length} wrong. The site is in ${HTML}`)
process.exitCode = problems.length === 0 ? 0 : 1
