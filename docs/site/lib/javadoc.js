// One Javadoc for all modules that are published with a stable API, as their POMs say.
import { execFileSync } from 'node:child_process'
import { existsSync } from 'node:fs'
import { basename, delimiter, dirname, join } from 'node:path'
import { filesIn, PROJECT, read, TARGET, write } from './files.js'

const SOURCES = 'src/main/java'
const CLASS_PATH = 'target/javadoc-class-path'

/** Public, though the rest of its module is not (CONTRIBUTING.md). */
const PARTLY_PUBLIC = new Map([['server/node', ['io.mandate.server']]])

function modulesBelow(project, parent) {
    return [...read(project, parent, 'pom.xml').matchAll(/<module>(.+?)<\/module>/g)]
        .map(([, name]) => join(parent, name))
        .flatMap((module) => [module, ...modulesBelow(project, module)])
}

function publicPackages(project, module) {
    if (PARTLY_PUBLIC.has(module)) return (name) => PARTLY_PUBLIC.get(module).includes(name)
    if (/<(maven.deploy.skip|api.unstable)>true/.test(read(project, module, 'pom.xml'))) return () => false
    const descriptor = join(project, module, SOURCES, 'module-info.java')
    return existsSync(descriptor)
        ? (name) => read(descriptor).includes(`exports ${name};`)
        : (name) => !/\.(internal|boot\.(autoconfigure|console))(\.|$)/.test(name)
}

/** The modules with an API, and its files. Generated classes, which are etcd's messages, are left out. */
export function apiModules(project) {
    return modulesBelow(project, '.')
        .filter((module) => existsSync(join(project, module, SOURCES)))
        .map((module) => {
            const isPublic = publicPackages(project, module)
            const files = filesIn(join(project, module, SOURCES))
                .filter((file) => file.endsWith('.java') && isPublic(dirname(file).replaceAll('/', '.')))
            return { module, files: files.map((file) => join(module, SOURCES, file)) }
        })
        .filter(({ files }) => files.some((file) => !file.endsWith('-info.java')))
}

const run = (command, ...options) => execFileSync(command, options, { cwd: PROJECT, stdio: 'inherit' })

function classPath(modules) {
    run('mvn', '-q', '-B', '-pl', modules.join(), '-am', 'compile',
        'dependency:build-classpath', '-DincludeScope=compile', `-Dmdep.outputFile=${CLASS_PATH}`)
    const entries = modules.flatMap((module) =>
        [join(module, 'target/classes'), ...read(PROJECT, module, CLASS_PATH).split(delimiter)])
    return [...new Set(entries)].join(delimiter)
}

/** The groups of the overview, by the mark that each public type has in its @apiNote. */
const GROUPS = ['For applications with jobs', 'For applications', 'For integrations']

/** Lists the types of each group by package. Javadoc's own groups cannot split a package. */
export function overview(project, files) {
    const types = files.map((file) => {
        const source = read(project, file)
        const [, group] = source.match(/@apiNote (.*)\./) ?? []
        return { group, name: basename(file, '.java'), within: source.match(/^package (.*);/m)?.[1] }
    })
    const sections = GROUPS.map((group) => {
        const members = types.filter((type) => type.group === group)
        const packages = [...new Set(members.map(({ within }) => within))].sort().map((name) => {
            const links = members.filter(({ within }) => within === name)
                .map((type) => `{@link ${name}.${type.name} ${type.name}}`)
            return `<dt>${name}</dt><dd>${links.join(', ')}</dd>`
        })
        return `<h2>${group}</h2><dl>${packages.join('\n')}</dl>`
    })
    return `<body><p>The types of Mandate, by whom they are for.</p>\n${sections.join('\n')}</body>`
}

/** On the class path, because some of the jars are no Java modules (RELEASING.md). */
export function buildJavadoc(destination) {
    const api = apiModules(PROJECT)
    const files = api.flatMap((module) => module.files)
    const groups = join(TARGET, 'javadoc-overview.html')
    write(groups, overview(PROJECT, files))
    const options = [
        '-d', destination, '-classpath', classPath(api.map(({ module }) => module)), '-sourcepath', destination,
        '--release', '25', '-encoding', 'UTF-8', '-quiet', '-notimestamp', '-Xdoclint:none',
        '-windowtitle', 'Mandate API', '-doctitle', 'Mandate API',
        '-header', '<a href="{@docRoot}/../index.html">Mandate</a>',
        '-overview', groups, '-tag', 'apiNote:t:Audience:', ...files,
    ]
    const file = join(TARGET, 'javadoc-options')
    write(file, options.map((option) => JSON.stringify(option)).join('\n'))
    const javadoc = process.env.JAVA_HOME ? join(process.env.JAVA_HOME, 'bin/javadoc') : 'javadoc'
    run(javadoc, '-J-XX:TieredStopAtLevel=1', '-J-Duser.language=en', `@${file}`)
}
