import { Parser } from 'htmlparser2'
import { filesIn, isExternal, read } from './files.js'

const addressesInCss = (css) =>
    [...css.matchAll(/url\(\s*(?:"([^"]*)"|'([^']*)'|([^)]*))|@import\s*["']([^"']*)/g)]
        .map((match) => match.slice(1).join(''))
        .filter((address) => !address.startsWith('#'))

/** The anchors of a page, the links that a reader may follow, and what a browser loads unasked. */
function scan(html) {
    const found = { anchors: new Set(), links: [], loads: [] }
    new Parser({
        onopentag(tag, { id, href, src, srcset, poster, data, style }) {
            if (id) found.anchors.add(id)
            if (href) found[tag === 'a' ? 'links' : 'loads'].push(href)
            const candidates = srcset?.split(/,\s+/).map((candidate) => candidate.split(' ')[0]) ?? []
            found.loads.push(...[src, poster, data].filter(Boolean), ...candidates, ...addressesInCss(style ?? ''))
        },
    }).end(html)
    for (const [css] of html.matchAll(/<style.*?<\/style>/gs)) found.loads.push(...addressesInCss(css))
    return found
}

function scanFile(directory, file) {
    if (file.endsWith('.html')) return scan(read(directory, file))
    return { links: [], loads: file.endsWith('.css') ? addressesInCss(read(directory, file)) : [] }
}

function problemOf(files, from, address) {
    if (isExternal(address)) return 'is loaded from another site: add the file to the project'
    const url = new URL(address, `http://site${from}`)
    const target = files.get(decodeURIComponent(url.pathname).replace(/\/$/, '/index.html'))
    if (!target) return 'leads to no file'
    const anchor = decodeURIComponent(url.hash.slice(1))
    return anchor && target.anchors?.has(anchor) === false ? 'names no heading of that page' : undefined
}

/** Checks what a built site links to and loads. Links to other sites are not followed. */
export function checkLinks(directory, base) {
    const files = new Map(filesIn(directory).map((file) => [base + file, scanFile(directory, file)]))
    const problems = []
    let count = 0
    for (const [from, { links, loads }] of files) {
        for (const address of new Set([...links.filter((link) => !isExternal(link)), ...loads])) {
            if (address.startsWith('data:')) continue
            const problem = problemOf(files, from, address)
            if (problem) problems.push(`${from}: ${address} ${problem}`)
            count++
        }
    }
    return { count, problems }
}
