// The Markdown is written for the repository. The site has the same paths, and a page for all that a link leads to.
import { execFileSync } from 'node:child_process'
import { cpSync, existsSync, readdirSync, statSync } from 'node:fs'
import { basename, dirname, extname, join, relative } from 'node:path'
import MarkdownIt from 'markdown-it'
import { filesIn, isExternal, read, write } from './files.js'

const LANGUAGES = ['java', 'kt', 'xml', 'json', 'yaml', 'yml', 'sh', 'sql', 'js', 'properties']
const PICTURE = /\.(png|svg|jpe?g|gif|webp)$/

const inlineTokens = (markdown) => new MarkdownIt({ html: true }).parse(markdown, {}).flatMap((t) => t.children ?? [])

/** The path in the project that a link leads to; none for other sites, and for the site's own absolute links. */
function targetOf(page, address) {
    const path = address.split('#')[0]
    return path === '' || path.startsWith('/') || isExternal(path) ? undefined : join(dirname(page), decodeURI(path))
}

function pageOf(project, path) {
    if (statSync(join(project, path)).isDirectory()) {
        return join(path, existsSync(join(project, path, 'README.md')) ? 'README.md' : 'index.md')
    }
    return path.endsWith('.md') ? path : `${path}.md`
}

/** A link of the repository as one of the site. */
export function siteLink(project, page, address) {
    const target = targetOf(page, address)
    return target ? address.replace(/^[^#]*/, `./${relative(dirname(page), pageOf(project, target))}`) : address
}

function listing(project, directory) {
    const tracked = execFileSync('git', ['ls-files', '-z'], { cwd: join(project, directory), encoding: 'utf8' })
    return tracked.split('\0').filter(Boolean).map((file) => `- [${file}](${encodeURI(file)})`).join('\n')
}

function view(project, path) {
    if (statSync(join(project, path)).isDirectory()) return listing(project, path)
    if (PICTURE.test(path)) return `![${basename(path)}](./${basename(path)})`
    const language = LANGUAGES.find((name) => extname(path) === `.${name}`) ?? 'text'
    return `\`${path}\`\n\n~~~~~~${language}\n${read(project, path).trimEnd()}\n~~~~~~`
}

function markdownOf(project, path) {
    const page = pageOf(project, path)
    return existsSync(join(project, page))
        ? read(project, page)
        : `---\nsearch: false\nprev: false\nnext: false\n---\n# ${basename(path)}\n\n${view(project, path)}\n`
}

/** Copies docs/, the Markdown at the top of the project, and all that they link to. */
export function collectPages(project, topPages, destination) {
    for (const part of readdirSync(join(project, 'docs')).filter((name) => name !== 'site')) {
        cpSync(join(project, 'docs', part), join(destination, 'docs', part), { recursive: true })
    }
    const paths = new Set([...topPages, ...filesIn(destination).filter((file) => file.endsWith('.md'))])
    for (const path of paths) {
        const page = pageOf(project, path)
        const markdown = markdownOf(project, path)
        write(join(destination, page), markdown)
        for (const token of inlineTokens(markdown)) {
            const target = targetOf(page, token.attrGet('href') ?? token.attrGet('src') ?? '')
            if (!target) continue
            if (target.startsWith('..') || !existsSync(join(project, target))) {
                throw new Error(`${page} links to ${target}, which is not in the project: correct the link`)
            }
            if (token.type === 'image') cpSync(join(project, target), join(destination, target))
            else paths.add(target)
        }
    }
}
