import assert from 'node:assert/strict'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { read, write } from '../lib/files.js'
import { apiModules, overview } from '../lib/javadoc.js'
import { checkLinks } from '../lib/links.js'
import { collectPages, siteLink } from '../lib/pages.js'
import { sidebar } from '../lib/sidebar.js'

function tree(context, files) {
    const directory = mkdtempSync(join(tmpdir(), 'mandate-site'))
    context.after(() => rmSync(directory, { recursive: true }))
    Object.entries(files).forEach(([name, content]) => write(join(directory, name), content))
    return directory
}

for (const [rule, html, problem] of [
    ['links to a heading and to another site pass', '<a href="b.html#here"></a><a href="https://a.example">', /^$/],
    ['a missing page is found', '<a href="c.html">', /no file/],
    ['a link outside the base is found', '<a href="/b.html">', /no file/],
    ['a missing heading is found', '<a href="b.html#gone">', /no heading/],
    ['a picture from another site is found', '<img src="//a.example/a.png">', /another site/],
    ['a font from another site is found', '<style>@import url("https://a.example")</style>', /another site/],
]) {
    test(rule, (context) => {
        const site = tree(context, { 'a.html': html, 'b.html': '<h2 id="here">' })
        assert.match(checkLinks(site, '/base/').problems.join(), problem)
    })
}

test('a new page is in the sidebar once, wherever it is', () => {
    const paths = ['docs/library/guard-new.md', 'docs/library/new.md', 'docs/new/new.md', 'new/README.md']
    const items = sidebar(paths.map((path) => ({ path, markdown: `# ${path}` }))).flatMap((section) => section.items)
    assert.deepEqual(items.map((item) => item.text).sort(), paths)
})

test('a linked source file gets a page', (context) => {
    const project = tree(context, { 'docs/a.md': '[A](../src/A.java)', 'src/A.java': 'class A {}' })
    collectPages(project, [], join(project, 'out'))
    assert.match(read(project, 'out/docs', siteLink(project, 'docs/a.md', '../src/A.java')), /class A/)
})

test('a link that is dead in the repository names its page', (context) => {
    const project = tree(context, { 'docs/a.md': '[B](b.md)' })
    assert.throws(() => collectPages(project, [], join(project, 'out')), /docs\/a.md links to docs\/b.md/)
})

test('the Javadoc has the public packages of published modules', (context) => {
    const project = tree(context, {
        'pom.xml': '<module>plain</module><module>named</module><module>unpublished</module>',
        'plain/pom.xml': '',
        'plain/src/main/java/a/A.java': '',
        'plain/src/main/java/a/internal/Hidden.java': '',
        'named/pom.xml': '',
        'named/src/main/java/module-info.java': 'exports b; exports c to friend;',
        'named/src/main/java/b/B.java': '',
        'named/src/main/java/c/Hidden.java': '',
        'unpublished/pom.xml': '<maven.deploy.skip>true</maven.deploy.skip>',
        'unpublished/src/main/java/d/Hidden.java': '',
    })
    const files = apiModules(project).flatMap((module) => module.files)
    assert.deepEqual(files, ['plain/src/main/java/a/A.java', 'named/src/main/java/b/B.java'])
})

test('the overview of the Javadoc splits a package by its types\' marks', (context) => {
    const project = tree(context, {
        'Spi.java': 'package a;\n/** @apiNote For integrations. */',
        'Job.java': 'package a;\n/** @apiNote For applications with jobs. */',
        'Hidden.java': 'package a;',
    })
    const page = overview(project, ['Spi.java', 'Job.java', 'Hidden.java'])
    assert.match(page, /with jobs.*a\.Job.*For integrations.*a\.Spi/s)
    assert.doesNotMatch(page, /Hidden/)
})
