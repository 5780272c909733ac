const guides = (...names) => names.map((name) => `docs/guides/${name}.md`)
const docs = (...names) => names.map((name) => `docs/${name}.md`)

/** Each section lists beginnings of paths. A page goes to the longest that fits, and the empty one fits all. */
const SECTIONS = [
    { text: 'Start', paths: ['README.md', ...docs('install'), ...guides('do-you-need-a-leader', 'coming-from')] },
    { text: 'Guides', paths: [...guides('elections', 'partitions', 'testing'), 'docs/guides/spring', 'docs/guides/'] },
    { text: 'Guards', paths: [...guides('guard-jdbc'), 'docs/guides/guard-'] },
    { text: 'Stores', paths: [...guides('which-store'), 'docs/guides/stores/', ...docs('conformance')], shut: true },
    { text: 'Operations', paths: [...docs('operations', 'security'), 'docs/', 'UPGRADING.md'] },
    { text: 'Internals', paths: ['ARCHITECTURE.md', ...docs('structure', 'one-write')] },
    { text: 'Decisions', paths: ['docs/decisions/'], shut: true },
    { text: 'Project', paths: [''], shut: true },
]
const LONGEST_FIRST = SECTIONS.flatMap((section) => section.paths).sort((a, b) => b.length - a.length)

function item({ path, markdown }) {
    const title = markdown.match(/^# (.+)/m)?.[1]
    if (!title) throw new Error(`${path} has no title for the sidebar: begin it with '# Title'`)
    return { text: title.replaceAll('`', '').replaceAll('<', '&lt;'), link: `/${path.replace(/\.md$/, '')}` }
}

/** The sidebar, with each of the pages once. */
export function sidebar(pages) {
    const pagesAt = (place) => pages.filter(({ path }) => LONGEST_FIRST.find((p) => path.startsWith(p)) === place)
    return SECTIONS.map(({ text, paths, shut = false }) => ({
        text,
        collapsed: shut,
        items: paths.flatMap(pagesAt).map(item),
    }))
}
