// A function for each section, which shows a view. JSON leaves out zeros, empty texts and empty lists.

import {
  address, bad, count, countdown, duration, element, fill, good, hex, link, literal, named, place, say, size,
} from './elements.js';
import { showElection } from './history.js';
import { showJobs } from './jobs.js';
import { showMap } from './map.js';
import { showOutbox } from './outbox.js';
import { call } from './stream.js';

const EVENTS_MAX = 200;

function elections({ elections: rows = [], leases: times = [], election }) {
  fill('#election-rows', rows.map(({ name = '', leader = '', token = '', lease, candidates, unconfirmed }) => [
    `/${name}`, link(name), token ? named(leader) : bad('no leader'), token,
    unconfirmed ? bad('unconfirmed') : token && countdown(times.find(({ id }) => id === lease)), count(candidates),
  ]));
  showElection(election);
}

function partitions({ workloads = [], map }) {
  fill('#workload-rows', workloads.map(({ name, partitions: all, owned = 0 }) =>
    [name, link(name), count(all), all > owned ? bad(count(all - owned)) : '0']));
  showMap(map);
}

function revokeButton(id) {
  const onclick = () => {
    if (confirm(`Revoke lease ${hex(id)}? Its keys are deleted, and others lead before its holder has stopped.`)) {
      call('lease/revoke', { ID: id }, place().group).catch((failure) => say('#failure', failure.message));
    }
  };
  return element('button', { onclick, ariaLabel: `Revoke lease ${hex(id)}` }, 'Revoke');
}

function leases({ leases: rows = [] }) {
  fill('#lease-rows', rows.map((lease) => [
    lease.id, hex(lease.id), duration(lease.ttl_millis), countdown(lease), count(lease.keys),
    literal(lease.first_key), lease.may_revoke ? revokeButton(lease.id) : 'read-only',
  ]));
}

/** The memory is that of one stream, so the list of changes has no gap from a lost connection. */
function keys({ keys: rows = [], events = [] }, memory) {
  memory.events = [...events.toReversed(), ...(memory.events ?? [])].slice(0, EVENTS_MAX);
  fill('#key-rows', rows.map(({ key, value, revision, lease }, i) =>
    [i, literal(key), literal(value), revision, hex(lease)]));
  fill('#event-rows', memory.events.map(({ key, value, revision, deleted }) =>
    [`${revision} ${key}`, literal(key), deleted ? bad('delete') : 'put', literal(value), revision]));
}

function nodeRow({ id, name, client_urls: [url] = [], replicas, alarms, log_bytes: log, free_bytes: free }) {
  const title = /^https?:/.test(url) ? element('a', { href: `${url}/console${address()}` }, name) : name;
  if (!replicas) return [id, title, bad('no answer'), '', '', '', '', hex(id)];
  return [
    id, title, alarms ? bad(`alarm ${alarms}`) : good('up'), count(replicas.filter(({ leads }) => leads).length),
    size(replicas.reduce((sum, { data_bytes: bytes = 0 }) => sum + Number(bytes), 0)), size(log), size(free), hex(id),
  ];
}

function replicaRows(answering, group) {
  const committed = Math.max(...answering.map(({ replicas }) => replicas[group].committed_index ?? 0));
  return answering.map(({ id, name, learner, replicas }) => {
    const { leads, term, applied_index: applied = 0 } = replicas[group];
    const role = leads ? good('leader') : (learner && 'learner') || 'follower';
    return [`${group} ${id}`, group, name, role, count(term), count(applied), count(Math.max(0, committed - applied))];
  });
}

function nodes({ nodes: rows = [], groups = 0 }) {
  const all = rows.map((node) => ({ name: '(not started)', ...node })).sort((a, b) => a.name.localeCompare(b.name));
  const answering = all.filter(({ replicas }) => replicas);
  fill('#node-rows', all.map(nodeRow));
  fill('#replica-rows', Array.from({ length: groups }, (_, group) => replicaRows(answering, group)).flat());
  say('#news', all.length ? `${answering.length} of ${all.length} nodes answer.` : '');
}

export const sections = { elections, jobs: showJobs, outbox: showOutbox, partitions, leases, keys, nodes };
