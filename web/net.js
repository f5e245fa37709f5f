// Talking to the member: JSON with entity tags, writes, and the event stream. The stream is read with fetch, because
// EventSource cannot send a token.

const ANSWER_MS = 45000;
const RETRY_MS_MAX = 15000;
const CACHED_MAX = 64;
const TOKEN_KEY = 'credimus.token';

/** A request that failed. `code` is the HTTP status, or 0 if there was no answer. `problem` is the member's name for it. */
export class Failure extends Error {
  /** @param {number} code @param {string} detail @param {unknown} [problem] */
  constructor(code, detail, problem) {
    super(detail);
    this.code = code;
    this.problem = problem;
  }
}

/** Uses the browser's storage, which may be switched off. @type {<T>(act: () => T) => T | null} */
export function stored(act) {
  try {
    return act();
  } catch {
    return null;
  }
}

let token = stored(() => sessionStorage.getItem(TOKEN_KEY));

/** Keeps a token until the tab closes. @param {string | null} text null forgets it */
export function useToken(text) {
  token = text;
  stored(() => (text ? sessionStorage.setItem(TOKEN_KEY, text) : sessionStorage.removeItem(TOKEN_KEY)));
}

/** @type {(path: string, headers?: Record<string, string>, options?: RequestInit) => Promise<Response>} */
async function request(path, headers, options) {
  const response = await fetch(path, {
    cache: 'no-store', signal: AbortSignal.timeout(ANSWER_MS), ...options,
    headers: { ...(token && { Authorization: `Bearer ${token}` }), ...headers },
  }).catch(() => {
    throw new Failure(0, 'this member is not responding');
  });
  if (response.ok || response.status === 304) return response;
  const { detail, error } = await response.json().catch(() => null) ?? {};
  throw new Failure(response.status, typeof detail === 'string' ? detail : `the server answered with HTTP ${response.status}`, error);
}

/** @param {Response} response */
const jsonOf = (response) => response.json().catch(() => {
  throw new Failure(0, 'this member’s response was cut short');
});

/** @type {Map<string, {tag: string, value: any}>} */
const cached = new Map();

/** @param {string} path */
export async function readJson(path) {
  const known = cached.get(path);
  const response = await request(path, known && { 'If-None-Match': known.tag });
  if (response.status === 304 && known) return known.value;
  const value = await jsonOf(response);
  const tag = response.headers.get('ETag');
  cached.delete(path);
  if (tag) cached.set(path, { tag, value });
  if (cached.size > CACHED_MAX) cached.delete(cached.keys().next().value);
  return value;
}

/** Joins the list `field` over at most `pages` pages; `next` stays set if there are more.
 *  @type {(path: string, field: string, pages?: number) => Promise<any>} */
export async function readAll(path, field, pages = 64) {
  let all = await readJson(path);
  for (let page = 1; page < pages && typeof all?.next === 'string' && Array.isArray(all[field]); page++) {
    const more = await readJson(`${path}${path.includes('?') ? '&' : '?'}cursor=${encodeURIComponent(all.next)}`);
    all = { ...all, [field]: all[field].concat(more?.[field]), next: more?.next };
  }
  return all;
}

/** @param {string} path */
export const readBytes = async (path) => new Uint8Array(await (await request(path)).arrayBuffer());

/** A read with a body of text. @type {(path: string, body: string) => Promise<any>} */
export const readAbout = async (path, body) => jsonOf(await request(path, { 'Content-Type': 'text/plain' }, { method: 'POST', body }));

/** Asks what a token may do, without keeping it. @param {string} text */
export const tryToken = async (text) => jsonOf(await request('/v1/token', { Authorization: `Bearer ${text}` }));

/** @type {(path: string, body: object, ack: string) => Promise<any>} */
export const post = async (path, body, ack) => jsonOf(await request(`${path}?ack=${ack}`,
  { 'Content-Type': 'application/json' }, { method: 'POST', body: JSON.stringify(body) }));

/** @type {(signal: AbortSignal, onOpen: () => void, onNews: () => void) => Promise<void>} */
async function listen(signal, onOpen, onNews) {
  const response = await request('/v1/events', { Accept: 'text/event-stream' }, { signal });
  if (!response.headers.get('Content-Type')?.startsWith('text/event-stream')) return;
  onOpen();
  const reader = response.body.getReader();
  while (!(await reader.read()).done) onNews();
}

/** Follows the event stream until `signal` aborts. Events are not parsed: any of them means "read again".
 *  @type {(signal: AbortSignal, onState: (isLive: boolean) => void, onNews: () => void) => Promise<void>} */
export async function follow(signal, onState, onNews) {
  for (let wait = 1000; !signal.aborted; wait = Math.min(2 * wait, RETRY_MS_MAX)) {
    const onOpen = () => {
      wait = 1000;
      onState(true);
    };
    await listen(signal, onOpen, onNews).catch(() => {}); // Polling takes over, and reports what is wrong.
    if (!signal.aborted) onState(false);
    await new Promise((resolve) => setTimeout(resolve, wait));
  }
}
