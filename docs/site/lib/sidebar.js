const pagesOf = (folder) => (...names) => names.map((name) => `docs/${folder}/${name}`)
const [start, library, server, internals] = ['start', 'library', 'server', 'internals'].map(pagesOf)

/** Each section lists beginnings of paths. A page goes to the longest that fits, and the empty one fits all. */
const SECTIONS = [
    {
        text: 'Run a job',
        paths: [
            'README.md',
            'docs/README.md',
            ...start('spring-job'),
            ...library('concepts', 'session-guarded-jobs', 'exactly-once-jobs', 'outbox', 'testing'),
        ],
    },
    { text: 'Recipes', paths: library('recipes/', 'other-frameworks') },
    {
        text: 'Go to production',
        paths: [...library('operating', 'setups', 'take-over', 'metrics', 'moving'), 'CHANGELOG'],
    },
    { text: 'Choose a store', paths: library('stores/index', 'stores/jdbc', 'stores/'), shut: true },
    {
        text: 'Lead, lock or share work',
        paths: [
            ...library('why-a-leader'),
            ...start('two-processes'),
            ...library('elections', 'spring/methods', 'partitions', 'run', ''),
        ],
    },
    { text: 'Guard other writes', paths: library('guards/index', 'guards/jdbc', 'spring/guards', 'guards/', 'guards/custom') },
    { text: 'Replace another library', paths: library('migration', 'spring/shedlock', 'spring/integration') },
    {
        text: "Run Mandate's store",
        paths: [
            ...start('three-nodes'),
            ...server('install', 'configuration', 'members', 'security', 'backup', 'upgrades', ''),
        ],
    },
    { text: 'Reference', paths: [...library('spring/boot'), 'docs/reference/', 'docs/'] },
    { text: 'Internals', paths: ['ARCHITECTURE.md', ...internals('elections', 'jobs', 'raft', '')], shut: true },
    { text: 'Project', paths: ['', ...library('extending')], shut: true },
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
