import { mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'

export const SITE = fileURLToPath(new URL('..', import.meta.url))
export const PROJECT = dirname(dirname(SITE))
export const TARGET = join(SITE, 'target')
export const PAGES = join(TARGET, 'pages')
export const HTML = join(TARGET, 'html')

/** The path below which the site is served, with a slash at both ends. */
export const BASE = join('/', process.env.SITE_BASE ?? '', '/')

export const read = (...path) => readFileSync(join(...path), 'utf8')

export function write(file, content) {
    mkdirSync(dirname(file), { recursive: true })
    writeFileSync(file, content)
}

/** All files below a directory, relative to it, sorted. */
export const filesIn = (directory) =>
    readdirSync(directory, { recursive: true }).filter((name) => statSync(join(directory, name)).isFile()).sort()

export const isExternal = (address) => /^([a-z][a-z+.-]*:|\/\/)/i.test(address) && !address.startsWith('data:')
