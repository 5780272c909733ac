// Calls to what has served this page: a node's JSON gateway, `mandate console`, or an application.

import { read, steer } from './application.js';
import { host } from './elements.js';

/** A frozen node closes no connection. */
const SILENCE_MILLIS_MAX = 15_000;
const POLL_MILLIS = host === 'application' ? 1_000 : 500;

/** An application's login or proxy answers in its own way, and not with a message of the console. */
async function ofApplication(answer) {
  if (answer.headers.has('mandate-console')) return answer;
  if (answer.type === 'opaqueredirect' || answer.status === 401 || answer.ok) {
    throw new Refusal('You are no longer logged in to the application: reload the page.', 401);
  }
  throw new Refusal(`The application has refused the request with HTTP status ${answer.status}.`);
}

async function post(path, request, group, signal) {
  if (host === 'application') return ofApplication(await (path === 'mandate/job' ? steer : read)(request, signal));
  const headers = { 'mandate-group': group };
  if (sessionStorage.token) headers.authorization = sessionStorage.token;
  return fetch(`/v3/${path}`, { method: 'POST', headers, body: JSON.stringify(request), signal });
}

/** The server has answered, with an error. */
export class Refusal extends Error {
  constructor(message, status) {
    super(message);
    this.status = status;
  }

  get isOfStore() {
    return host !== 'node' && this.status === 503;
  }

  get needsLogin() {
    if (host !== 'node') return this.status === 401;
    return /user name is empty|invalid auth token|revision of auth store is old/.test(this.message);
  }
}

export async function call(path, request, group = 0) {
  try {
    const response = await post(path, request, group, AbortSignal.timeout(SILENCE_MILLIS_MAX));
    const answer = await response.json();
    if (!response.ok) throw new Refusal(answer.message, response.status);
    return answer;
  } catch (failure) {
    if (failure instanceof Refusal) throw failure;
    throw new Error(`the ${host} has not answered, so the request may or may not have taken effect`);
  }
}

function viewOf(line, status) {
  const { result, error, message } = JSON.parse(line);
  if (!result) throw new Refusal(message ?? error.message, status);
  return result;
}

/** Yields views until a request fails or the controller is aborted, and then throws. Only a node has a stream. */
export async function* views(request, group, controller) {
  const inTime = (promise) => {
    const timer = setTimeout(() => controller.abort(), SILENCE_MILLIS_MAX);
    return promise.finally(() => clearTimeout(timer));
  };
  const ask = () => inTime(post('mandate/console', request, group, controller.signal));
  while (host !== 'node') {
    const answer = await ask();
    yield viewOf(await inTime(answer.text()), answer.status);
    await new Promise((resolve) => { setTimeout(resolve, POLL_MILLIS); });
  }
  const response = await ask();
  if (!response.ok) viewOf(await response.text());
  const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
  for (let rest = ''; ; ) {
    const { value, done } = await inTime(reader.read());
    if (done) throw new Error('the stream has ended');
    const lines = (rest + value).split('\n');
    rest = lines.pop();
    for (const line of lines) yield viewOf(line);
  }
}
