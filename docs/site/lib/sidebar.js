const pagesOf = (folder) => (...names) => names.map((name) => `docs/${folder}/${name}`)
const [library, server, internals] = ['library', 'server', 'internals'].map(pagesOf)
const tutorials = pagesOf('start')('two-processes', 'spring-job', 'three-nodes')

/** Each section lists beginnings of paths. A page goes to the longest that fits, and the empty one fits all. */
const SECTIONS = [
    { text: 'Start', paths: ['README.md', ...tutorials, ...library('why-a-leader', 'migration'), 'UPGRADING.md'] },
    {
      text: 'Library',
      paths: library('guarded-jobs', 'elections', 'take-over', 'run', 'schedules', 'partitions', '', 'spring/'),
    },
    { text: 'Guards', paths: library('guards/index', 'guards/jdbc', 'guards/') },
    { text: 'Stores', paths: library('stores/index', 'stores/'), shut: true },
    { text: 'Server', paths: server('install', 'configuration', 'members', 'security', 'backup', 'upgrades', '') },
    { text: 'Reference', paths: ['docs/reference/', 'docs/'] },
    { text: 'Internals', paths: ['ARCHITECTURE.md', ...internals('elections', 'jobs', 'raft', '')], shut: true },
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
