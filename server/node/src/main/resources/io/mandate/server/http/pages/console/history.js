// One election: its candidates, and its terms as a time line and as a table.

import { bad, colour, duration, element, fill, find, good, literal, named, say, visible } from './elements.js';

const time = (millis) => new Date(millis).toLocaleString();

/** The latest first. A leader that died has recorded no end: its term ended before the next one began. */
function termsOf({ history = '', token: present }) {
  let nextBegan = Date.now();
  return history.split('\n').map((line) => line.split('\t'))
    .filter((fields) => fields.length >= 5 && /^\d+$/.test(fields[0]) && Date.parse(fields[2]))
    // As numbers, successive tokens above 2^53 would be equal.
    .sort(([one], [other]) => Number(BigInt(other) - BigInt(one)))
    .map(([token, leader, began, ended, why]) => {
      const from = Date.parse(began);
      const to = Math.max(from, Date.parse(ended) || nextBegan);
      const open = token === present ? 'leads' : 'not recorded';
      nextBegan = from;
      return { token, leader, from, to, end: why === '-' ? open : why.toLowerCase().replace('_', ' ') };
    });
}

const isAbrupt = ({ end }) => end !== 'leads' && end !== 'resigned';

function timeLine(terms) {
  const first = Math.min(...terms.map(({ from }) => from));
  const last = Math.max(Date.now(), ...terms.map(({ to }) => to));
  const share = (millis) => `${(100 * millis) / (last - first)}%`;
  const lanes = new Map();
  for (const term of terms.toReversed()) {
    const bar = element('span', { className: isAbrupt(term) ? 'abrupt' : '' });
    Object.assign(bar.style,
      { left: share(term.from - first), width: share(term.to - term.from), background: colour(term.leader) });
    if (!lanes.has(term.leader)) lanes.set(term.leader, element('div', { className: 'lane' }));
    lanes.get(term.leader).append(bar);
  }
  const axis = element('div', { className: 'axis' }, element('span', {}, time(first)), element('span', {}, 'now'));
  return [...[...lanes].flatMap(([leader, lane]) => [literal(leader), lane]), axis];
}

export function showElection(election) {
  find('#election').hidden = !election;
  if (!election) return;
  const { name, token, candidates: [leader, ...waiting] = [] } = election;
  const terms = termsOf(election);
  say('#election h2', visible(name));
  say('#queue', waiting.length ? `Next: ${waiting.map(visible).join(', ')}` : 'No candidate waits.');
  say('#news', token ? `${visible(leader)} leads ${visible(name)} with token ${token}.`
    : `${visible(name)} has no leader.`);
  find('#time-line').replaceChildren(...(terms.length ? timeLine(terms) : []));
  fill('#term-rows', terms.map((term) => [
    term.token, named(term.leader), term.token, time(term.from),
    (term.end === 'not recorded' ? 'at most ' : '') + duration(term.to - term.from),
    (isAbrupt(term) ? bad : good)(term.end),
  ]));
}
