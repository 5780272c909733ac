// Keeps one stream open, for the place in the address, and shows its views.

import { address, count, countDown, find, go, host, place, reveal, say, setClock, visible } from './elements.js';
import { hasOutbox } from './application.js';
import { sections } from './sections.js';
import { call, Refusal, views } from './stream.js';

const RETRY_MILLIS = 1_000;
const COUNTDOWN_MILLIS = 100;
const ROWS_MAX = 200;
const ZONE = new Intl.DateTimeFormat().resolvedOptions().timeZone;
/** An application's own pages share the storage with this one. */
const THEME = host === 'application' ? 'mandate-theme' : 'theme';
const SILENT = {
  node: 'This node does not answer, and the page shows its last state. Every other node has a console too.',
  command: 'The command "mandate console" does not answer, and the page shows its last state.',
  application: 'The application does not answer, and the page shows its last state.',
};

for (const part of document.querySelectorAll(`[data-only]:not([data-only=${host}])`)) part.remove();

const filter = find('#filter');
const login = find('#login');
let stream;
let retry;
let chosenIsNew = false;
let isFirstView = true;
let hasFailed = false;

function setState(text, live = false) {
  say('#state', text);
  find('#state').className = live ? 'good' : 'bad';
  document.body.classList.toggle('stale', !live);
}

function showContent() {
  login.hidden = true;
  find('#content').hidden = false;
  find('#log-out').hidden = host === 'application' || !sessionStorage.token;
}

function show(view, memory) {
  const isElsewhere = isFirstView && view.home_group && !place().group;
  isFirstView = false;
  if (isElsewhere) return location.replace(address({ group: view.home_group }));
  const { node = 'this node', user, groups, revision, total = 0, notice = '', has_leader: hasLeader } = view;
  setClock(Number(view.now_millis));
  if (hasFailed) say('#failure', '');
  hasFailed = false;
  setState(`Live from ${node}${user ? ` as ${user}` : ''}`, true);
  const { key, name } = place();
  const isUnknown = name && !key && !notice && !(view.election ?? view.job ?? view.map);
  const remark = isUnknown ? `Nothing here has the name "${visible(name)}".` : notice;
  say('#notice', hasLeader ? remark : `This node knows no Raft leader, so its data may be old. ${remark}`);
  const cut = total > ROWS_MAX ? `The first ${ROWS_MAX} of ${count(total)}. ` : '';
  const others = groups > 1 ? `One of ${groups} groups: the others have their own elections. ` : '';
  const zone = ['elections', 'jobs'].includes(place().section) ? `Time zone: ${ZONE}. ` : '';
  say('#summary', cut + others + zone + (revision ? `Revision ${revision}` : ''));
  filter.group.max = groups - 1;
  filter.group.parentElement.hidden = groups === 1;
  showContent();
  // A browser's certificate may name no user, or one with fewer rights than its owner's password.
  find('#log-in').hidden = host !== 'node' || !user || Boolean(sessionStorage.token);
  sections[place().section](view, memory);
  if (chosenIsNew) reveal();
  chosenIsNew = false;
  countDown();
}

function showLogin() {
  setState('Not logged in');
  say('#notice', '');
  find('#content').hidden = find('#log-out').hidden = find('#log-in').hidden = true;
  login.hidden = false;
  login.elements[0].focus();
}

function failed(failure) {
  if (failure.needsLogin && host === 'application') {
    setState('Not logged in');
    say('#notice', failure.message);
  } else if (failure.needsLogin) {
    if (host === 'command' && sessionStorage.token) say('#failure', failure.message);
    sessionStorage.removeItem('token');
    // The page still has what the former user was shown.
    if (!isFirstView) location.reload();
    showLogin();
  } else {
    hasFailed = true;
    if (failure.isOfStore) showContent();
    setState(failure.isOfStore ? 'Store not available' : 'Not connected');
    say('#notice', failure instanceof Refusal ? failure.message : SILENT[host]);
    retry = setTimeout(connect, RETRY_MILLIS);
  }
}

/** A hidden tab keeps no stream: a browser has only six connections to a node. */
async function connect() {
  stream?.abort();
  clearTimeout(retry);
  const own = stream = new AbortController();
  if (document.hidden || find('#pause').ariaPressed === 'true') return setState('Paused');
  const { section, key, name, group } = place();
  const memory = {};
  try {
    for await (const view of views({ section: section.toUpperCase(), key, name }, group, own)) {
      if (stream === own) show(view, memory);
    }
  } catch (failure) {
    if (stream === own) failed(failure);
  }
}

function navigate() {
  const { section, key, name, group } = place();
  const links = [...document.querySelectorAll('nav a')];
  if (!links.some(({ dataset }) => dataset.section === section)) return location.replace(address({ section: 'elections' }));
  if (host === 'application') history.replaceState(null, '', address());
  for (const link of links) {
    link.href = address({ section: link.dataset.section, key: '', name: '' });
    link.ariaCurrent = link.dataset.section === section;
  }
  for (const part of document.querySelectorAll('section')) part.hidden = part.dataset.section !== section;
  document.title = `${find('nav [aria-current=true]').textContent} · Mandate`;
  filter.hidden = section === 'nodes';
  filter.key.value = key;
  filter.group.value = group;
  chosenIsNew = name !== '';
  find('#pause').ariaPressed = false;
  document.body.classList.add('stale');
  say('#failure', '');
  connect();
}

function setDark(dark) {
  document.documentElement.classList.toggle('dark', dark);
  find('#dark').ariaPressed = dark;
}

filter.onsubmit = (event) => {
  event.preventDefault();
  go(address({ key: filter.key.value, group: Number(filter.group.value), name: '' }));
};

async function logIn({ user, password: { value } }) {
  if (host === 'node') return (await call('auth/authenticate', { name: user.value, password: value })).token;
  // A browser cannot send other characters in a header.
  if (!/^[!-~]+$/.test(value.trim())) throw new Error('a token has only characters of ASCII, and no blanks');
  return value.trim();
}

login.onsubmit = async (event) => {
  event.preventDefault();
  try {
    sessionStorage.token = await logIn(login);
    login.reset();
    navigate();
  } catch (failure) {
    say('#failure', failure.message);
  }
};
find('#log-in').onclick = () => {
  stream?.abort();
  stream = null;
  showLogin();
};
find('#log-out').onclick = async () => {
  // A token that the node has not ended expires by itself.
  if (host === 'node') await call('mandate/logout', {}).catch(() => {});
  sessionStorage.removeItem('token');
  location.reload();
};
find('#pause').onclick = ({ target }) => {
  target.ariaPressed = target.ariaPressed !== 'true';
  connect();
};
find('#dark').onclick = ({ target }) => {
  localStorage[THEME] = target.ariaPressed === 'true' ? 'light' : 'dark';
  setDark(localStorage[THEME] === 'dark');
};
document.onkeydown = (event) => {
  if (event.key === '/' && event.target.tagName !== 'INPUT') {
    event.preventDefault();
    filter.key.focus();
  }
};
document.onclick = (event) => {
  const to = event.target.closest('a')?.getAttribute('href');
  if (to?.startsWith('?') && !(event.ctrlKey || event.metaKey || event.shiftKey)) {
    event.preventDefault();
    go(to);
  }
};
document.onvisibilitychange = connect;
window.onpopstate = navigate;

setDark(localStorage[THEME] ? localStorage[THEME] === 'dark' : matchMedia('(prefers-color-scheme: dark)').matches);
if (host === 'application') hasOutbox().then((has) => { find('nav [data-section=outbox]').hidden = !has; }, () => {});
setInterval(() => document.body.classList.contains('stale') || countDown(), COUNTDOWN_MILLIS);
navigate();
