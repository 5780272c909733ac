// Drives the built site in the Chromium of CHROMIUM_BIN or of the PATH. Leaves pictures in target/screenshots.
import assert from 'node:assert/strict'
import { existsSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import { after, test } from 'node:test'
import { chromium } from 'playwright-core'
import { BASE, filesIn, HTML, PROJECT, TARGET } from '../lib/files.js'

const HOME = `http://localhost${BASE}`
const executablePath = process.env.CHROMIUM_BIN
    ?? process.env.PATH.split(delimiter).map((directory) => join(directory, 'chromium')).find(existsSync)
assert.ok(executablePath, 'chromium is not on the PATH: install it, or set CHROMIUM_BIN')
const browser = await chromium.launch({ executablePath })
after(() => browser.close())

/** Fails on an error of the page, and on any request that is not for a file of the site. */
async function visit(path, options, steps) {
    const page = await browser.newPage({ viewport: { width: 1440, height: 1000 }, ...options })
    const problems = []
    page.on('pageerror', (error) => problems.push(error.message))
    page.on('console', (message) => message.type() === 'error' && problems.push(message.text()))
    await page.route('**', (route) => {
        const url = route.request().url()
        const file = join(HTML, url.slice(HOME.length) || 'index.html')
        if (url.startsWith(HOME) && existsSync(file)) return route.fulfill({ path: file })
        problems.push(`request for ${url}`)
        return route.abort()
    })
    await page.goto(HOME + path)
    await page.waitForFunction(() => document.querySelector('#app').__vue_app__)
    await steps(page)
    await page.close()
    assert.deepEqual(problems, [])
}

const photograph = (page, name) =>
    page.screenshot({ path: join(TARGET, 'screenshots', `${name}.png`), animations: 'disabled' })

for (const colorScheme of ['light', 'dark']) {
    test(`the search leads from the first page to a section, ${colorScheme}`, () =>
        visit('', { colorScheme }, async (page) => {
            await photograph(page, `home-${colorScheme}`)
            await page.getByRole('button', { name: 'Search' }).click()
            await page.locator('#localsearch-input').fill('majority is lost')
            await page.locator('a.result[href$="backup.html#the-majority-is-lost"]').click()
            await page.locator('main h2#the-majority-is-lost').waitFor()
            await photograph(page, `guide-${colorScheme}`)
        }))
}

test('diagrams are drawn', () => visit('docs/internals/structure.html', { colorScheme: 'dark' }, async (page) => {
    await page.locator('.diagram svg text', { hasText: 'stores/etcd' }).first().waitFor()
    await photograph(page, 'diagram')
}))

test('the sidebar has every page of docs/', () => visit('ARCHITECTURE.html', {}, async (page) => {
    const links = await page.locator('.VPSidebar a').evaluateAll((all) => all.map((link) => link.href))
    const pages = filesIn(join(PROJECT, 'docs')).filter((file) => file.endsWith('.md') && !file.startsWith('site/'))
    assert.deepEqual(pages.filter((file) => !links.includes(`${HOME}docs/${file.replace(/md$/, 'html')}`)), [])
    await photograph(page, 'architecture')
}))

test('the Javadoc is reached, and leads back', () => visit('', {}, async (page) => {
    await page.getByRole('link', { name: 'Javadoc' }).click()
    await page.getByRole('link', { name: 'io.mandate.election', exact: true }).waitFor()
    await photograph(page, 'javadoc')
    await page.getByRole('link', { name: 'Mandate', exact: true }).click()
    await page.locator('#try-it').waitFor()
}))

test('the first page fits a phone', () => visit('', { viewport: { width: 375, height: 1000 } }, async (page) => {
    assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), 375)
    await photograph(page, 'phone')
}))
