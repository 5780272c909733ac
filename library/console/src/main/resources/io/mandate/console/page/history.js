// One election: its candidates, and its terms as a time line and as a table.

import { bad, colour, duration, element, fill, find, good, literal, named, now, say, visible } from './elements.js';

const time = (millis) => new Date(millis).toLocaleString();

/** A leader that gives up its key records the end of its term a moment later. */
const RECORDING_MILLIS = 3_000;
const NOTICED_MAX = 1_000;
/** When this page first saw each term without a key and without an end. */
const noticed = new Map();

/**
 * How a term has ended whose leader has recorded no end. If its key is gone and stays unreported, the key went with its
 * lease. That is not known while the record may still come, or if the key may be among those that were not examined.
 */
function unrecordedEnd(term, nextBegan, incomplete) {
  if (nextBegan && now() - nextBegan > RECORDING_MILLIS) return 'lease expired';
  if (!nextBegan && incomplete) return 'not recorded';
  if (noticed.size > NOTICED_MAX) noticed.clear();
  if (!noticed.has(term)) noticed.set(term, now());
  return now() - noticed.get(term) > RECORDING_MILLIS ? 'lease expired' : 'not recorded';
}

/** The latest first. A leader that died has recorded no end: its term ended before the next one began. */
function termsOf({ name, history = '', token: present, incomplete, unconfirmed }) {
  let nextBegan;
  return history.split('\n').map((line) => line.split('\t'))
    .filter((fields) => fields.length >= 5 && /^\d+$/.test(fields[0]) && Date.parse(fields[2]))
    // As numbers, successive tokens above 2^53 would be equal.
    .sort(([one], [other]) => Number(BigInt(other) - BigInt(one)))
    .map(([token, leader, began, ended, why]) => {
      const from = Date.parse(began);
      const isGuess = why === '-' && (token !== present || unconfirmed);
      const isOpen = isGuess && !nextBegan;
      const to = isOpen ? from : Math.max(from, Date.parse(ended) || nextBegan || now());
      const told = why === '-' ? 'leads' : why.toLowerCase().replace('_', ' ');
      const guess = () =>
        (token === present ? 'unconfirmed' : unrecordedEnd(`${token} ${name}`, nextBegan, incomplete));
      const end = isGuess ? guess() : told;
      nextBegan = from;
      return { token, leader, from, to, end, isGuess, isOpen };
    });
}

const isAbrupt = ({ end, isGuess }) => !isGuess && end !== 'leads' && end !== 'resigned';

/** Red is for an end that the leader has reported as a fault. An expired lease is how a take-over works. */
function endOf(term) {
  if (term.isGuess) return term.end;
  return (isAbrupt(term) ? bad : good)(term.end);
}

function timeLine(terms) {
  const first = Math.min(...terms.map(({ from }) => from));
  const last = Math.max(now(), ...terms.map(({ to }) => to));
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
  const { name, token, unconfirmed, candidates: [leader, ...waiting] = [] } = election;
  const terms = termsOf(election);
  say('#election h2', visible(name));
  say('#queue', waiting.length ? `Next: ${waiting.map(visible).join(', ')}` : 'No candidate waits.');
  const leads = unconfirmed ? 'may still lead' : 'leads';
  say('#news', token ? `${visible(leader)} ${leads} ${visible(name)} with token ${token}.`
    : `${visible(name)} has no leader.`);
  find('#time-line').replaceChildren(...(terms.length ? timeLine(terms) : []));
  fill('#term-rows', terms.map((term) => [
    term.token, named(term.leader), term.token, time(term.from),
    term.isOpen ? 'unknown' : (term.isGuess ? 'at most ' : '') + duration(term.to - term.from),
    endOf(term),
  ]));
}
