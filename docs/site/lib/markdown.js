// Plugins of markdown-it that make VitePress read Markdown as a repository's browser does.
import { renderMermaidSVG } from 'beautiful-mermaid'
import { PROJECT } from './files.js'
import { siteLink } from './pages.js'

export function repositoryLinks(markdown) {
    const render = markdown.renderer.rules.link_open
    markdown.renderer.rules.link_open = (tokens, index, options, page, self) => {
        tokens[index].attrSet('href', siteLink(PROJECT, page.relativePath, tokens[index].attrGet('href')))
        return render(tokens, index, options, page, self)
    }
}

/** Vue would evaluate what is between double braces. */
export function literalBraces(markdown) {
    for (const rule of ['text', 'code_inline']) {
        const render = markdown.renderer.rules[rule]
        markdown.renderer.rules[rule] = (...context) => render(...context).replaceAll('{{', '&#123;&#123;')
    }
}

export function diagrams(markdown) {
    const render = markdown.renderer.rules.fence
    markdown.renderer.rules.fence = (tokens, index, ...context) => {
        const { info, content } = tokens[index]
        // The highlighter does not know HOCON.
        if (info === 'hocon') tokens[index].info = 'text'
        if (info !== 'mermaid') {
            const code = render(tokens, index, ...context)
            return content.includes('│') ? `<div class="drawing">${code}</div>` : code
        }
        const colours = { bg: 'var(--vp-c-bg)', fg: 'var(--vp-c-text-1)' }
        // Its style sheet would load a font from another site. Ours has the colours.
        const picture = renderMermaidSVG(content, { ...colours, padding: 8 }).replace(/<style>.*?<\/style>/s, '')
        return `<div class="diagram" v-pre>${picture}</div>`
    }
}
