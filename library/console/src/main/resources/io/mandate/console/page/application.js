// Requests to an application that serves this page. They go to the page's own path, so that the rule of the
// application's login which protects the page also protects the data.

/** The header keeps Spring Security from returning to such a request after the next login. */
function send(query, signal, { headers, ...more } = {}) {
  return fetch(`${location.origin}${location.pathname}?${new URLSearchParams(query)}`,
    { ...more, headers: { ...headers, 'x-requested-with': 'XMLHttpRequest' }, redirect: 'manual', signal });
}

export const read = (request, signal) => send({ ask: 'view', ...request }, signal);

export const hasOutbox = async () => (await (await send({ ask: 'sections' })).json()).outbox;

/** Spring Security expects the masked CSRF token, or in its set-up for single-page applications that of the cookie. */
export async function steer(request, signal) {
  const csrf = await send({ ask: 'csrf' }, signal);
  if (!csrf.ok) return csrf;
  const { header, token } = await csrf.json();
  // The action is in the query, because the application's JSON converter would read a body by its own rules.
  const post = (value) => send(request, signal, {
    method: 'POST',
    headers: { 'content-type': 'application/json', ...(header && { [header]: value }) },
  });
  const answer = await post(token);
  const cookie = /(?:^|; )XSRF-TOKEN=([^;]+)/.exec(document.cookie);
  return answer.status === 403 && cookie ? post(cookie[1]) : answer;
}
