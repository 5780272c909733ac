// Parts of the page. Data become text nodes only, never markup.

export const find = (selector) => document.querySelector(selector);

/** What serves the page: 'node', 'application', or 'command' for `mandate console`. */
export const { host } = document.documentElement.dataset;

export function element(tag, properties, ...children) {
  const made = Object.assign(document.createElement(tag), properties);
  made.append(...children);
  return made;
}

/** The node sends a byte that is no UTF-8 as this code point plus its value. */
const FIRST_BYTE = 0x10ff00;
const MARKS = { ' ': '␣', '\n': '↵', '\r': '\\r', '\t': '\\t' };
/** Blanks at an end of a line or beside another, and all that shows nothing or turns the text around. */
const UNSEEN = /((?<=^|[ \n]) | (?=$|[ \r\n])|(?! )[\p{Cc}\p{Cf}\p{Z}\u{10ff00}-\u{10ffff}])/u;

function mark(letter) {
  const code = letter.codePointAt(0);
  const digits = (number, least) => number.toString(16).padStart(least, '0');
  if (code >= FIRST_BYTE) return `\\x${digits(code - FIRST_BYTE, 2)}`;
  return MARKS[letter] ?? (code < 0x80 ? `\\x${digits(code, 2)}` : `U+${digits(code, 4).toUpperCase()}`);
}

/** A user's text within a sentence. */
export const visible = (text = '') => text.split(UNSEEN).map((part, i) => (i % 2 ? mark(part) : part)).join('');

/** A user's text by itself. The marks have a frame, which tells them from the same letters in the text. */
export function literal(text = '') {
  return element('bdi', { dir: 'ltr' }, ...text.split(UNSEEN).flatMap((part, i) => (i % 2
    ? [element('span', { className: 'mark' }, mark(part)), ...(part === '\n' ? [element('br', {})] : [])]
    : [part])));
}

/** Leaves an equal text alone, which a screen reader would read again. */
export function say(selector, text) {
  if (find(selector).textContent !== text) find(selector).textContent = text;
}

/** What is shown: section, group, key (a prefix) and name. It is in the address, so links and Back work. */
export function place() {
  const given = Object.fromEntries(new URLSearchParams(location.hash.slice(1) || location.search));
  const section = host === 'application' ? 'jobs' : 'elections';
  return { section, key: '', name: '', ...given, group: Number(given.group) || 0 };
}

/** An application's login brings its user back to the query of a link, but not to its fragment. */
export function address(changes) {
  const parts = new URLSearchParams(Object.entries({ ...place(), ...changes }).filter(([, value]) => value));
  return `${host === 'application' ? '?' : '#'}${parts}`;
}

/** Shows another address without loading the page again. */
export function go(to) {
  history.pushState(null, '', to);
  dispatchEvent(new PopStateEvent('popstate'));
}

let clockOffset = 0;

/** The server's time, because the browser's clock may be wrong. */
export const now = () => Date.now() + clockOffset;

export function setClock(millis) {
  clockOffset = millis - Date.now();
}

/** Gives the parts of a cell the handlers of an equal one: two buttons that look alike may act on different things. */
function takeHandlers(kept, fresh) {
  if (kept instanceof Element) kept.onclick = fresh.onclick;
  kept.childNodes.forEach((child, i) => takeHandlers(child, fresh.childNodes[i]));
}

/** Shows rows of [id, ...cells]. Cells that have not changed stay, with the focus and the selection in them. */
export function fill(selector, rows) {
  const table = find(selector);
  const body = table.tBodies[0] ?? table.createTBody();
  const headings = [...table.tHead.rows[0].cells];
  const wanted = new Map((rows.length ? rows : [['', 'None']]).map(([id, ...cells]) => [String(id), cells]));
  [...body.rows].filter((row) => !wanted.has(row.rowId)).forEach((row) => row.remove());
  const present = new Map([...body.rows].map((row) => [row.rowId, row]));
  [...wanted].forEach(([rowId, cells], position) => {
    const row = present.get(rowId) ?? element('tr', { rowId }, element('th', { scope: 'row' }),
      ...headings.slice(1).map(({ className }) => element('td', { className })));
    cells.forEach((cell, column) => {
      const content = cell instanceof Node ? cell : new Text(cell);
      const shown = row.cells[column];
      // A narrow screen shows the heading in the cell.
      shown.dataset.heading = headings[column].textContent;
      if (content.isEqualNode(shown.firstChild)) takeHandlers(shown.firstChild, content);
      else shown.replaceChildren(content);
    });
    if (body.rows[position] !== row) body.insertBefore(row, body.rows[position]);
  });
}

export const good = (text) => element('span', { className: 'good' }, text);
export const bad = (text) => element('span', { className: 'bad' }, text);
export const count = (number = 0) => Number(number).toLocaleString('en');
export const hex = (id) => (id ? BigInt.asUintN(64, BigInt(id)).toString(16) : '');

function scaled(value, units) {
  const [unit, factor] = Object.entries(units).findLast(([, least], i) => i === 0 || value >= least);
  return `${(value / factor).toFixed(factor === 1 ? 0 : 1)} ${unit}`;
}

export const size = (bytes = 0) => scaled(bytes, { B: 1, kB: 1e3, MB: 1e6, GB: 1e9, TB: 1e12 });
export const duration = (millis) => scaled(millis, { s: 1e3, min: 6e4, h: 36e5, d: 864e5 });

/** The first are those of Okabe and Ito (2008), which people with a colour deficiency can tell apart. */
const PALETTE = ['#0072b2', '#e69f00', '#009e73', '#cc79a7', '#56b4e9', '#d55e00'];
const COLOURS_MAX = 20_000;
const colours = new Map();

export function colour(name) {
  if (colours.size > COLOURS_MAX) colours.clear();
  if (!colours.has(name)) colours.set(name, PALETTE[colours.size] ?? `hsl(${colours.size * 137.5} 55% 55%)`);
  return colours.get(name);
}

export function named(name) {
  const swatch = element('span', { className: 'swatch' });
  swatch.style.background = colour(name);
  return element('span', {}, swatch, name ? literal(name) : '(no name)');
}

/** Scrolls to the chosen election, job or workload, which is below a table of any length. */
export function reveal() {
  document.querySelector('section:not([hidden]) > div:not([hidden])')?.scrollIntoView();
}

export function countdown(lease) {
  if (!lease?.remaining_millis) return 'unknown';
  const end = performance.now() + Number(lease.remaining_millis);
  return element('span', { className: 'countdown', role: 'timer', end },
    element('progress', { max: lease.ttl_millis, ariaHidden: 'true' }), '');
}

export function countDown() {
  for (const { end, firstChild, lastChild } of document.querySelectorAll('.countdown')) {
    const left = Math.max(0, end - performance.now());
    firstChild.value = left;
    lastChild.textContent = duration(left);
  }
}

/** Chooses the election, job or workload to show in detail. */
export function link(name, label = literal(name)) {
  // A click on the chosen one does not change the address.
  const onclick = () => {
    if (name === place().name) reveal();
  };
  return element('a', { href: address({ name }), onclick }, label);
}
