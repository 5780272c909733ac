// Calls to the node that has served this page, through its JSON gateway.

/** A frozen node closes no connection. */
const SILENCE_MILLIS_MAX = 15_000;

async function post(path, request, group, signal) {
  const headers = { 'mandate-group': group };
  if (sessionStorage.token) headers.authorization = sessionStorage.token;
  return fetch(`/v3/${path}`, { method: 'POST', headers, body: JSON.stringify(request), signal });
}

/** The node has answered, with an error. */
export class Refusal extends Error {
  get needsLogin() {
    return /user name is empty|invalid auth token|revision of auth store is old/.test(this.message);
  }
}

export async function call(path, request, group = 0) {
  const response = await post(path, request, group, AbortSignal.timeout(SILENCE_MILLIS_MAX));
  const answer = await response.json();
  if (!response.ok) throw new Refusal(answer.message);
  return answer;
}

function viewOf(line) {
  const { result, error, message } = JSON.parse(line);
  if (!result) throw new Refusal(message ?? error.message);
  return result;
}

/** Yields views until the stream ends or its controller is aborted, and then throws. */
export async function* views(request, group, controller) {
  const inTime = (promise) => {
    const timer = setTimeout(() => controller.abort(), SILENCE_MILLIS_MAX);
    return promise.finally(() => clearTimeout(timer));
  };
  const response = await inTime(post('mandate/console', request, group, controller.signal));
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
