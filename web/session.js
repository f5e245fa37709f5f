// Signing in. Invariant: the token lives in this tab's session storage and travels only in the Authorization header.
import { button, byId, hint, html } from './dom.js';
import { field, form, input } from './form.js';
import { want } from './group.js';
import { readRole } from './model.js';
import { readJson, tryToken, useToken } from './net.js';

/** @type {{role: 'list' | 'read' | 'station' | 'write' | 'admin' | null}} */
export const session = { role: null };

// Counts sign-ins and sign-outs, so that a late answer about the previous token is ignored.
let switches = 0;

export const mayWrite = () => session.role === 'write' || session.role === 'admin';

export const openSignIn = () => byId('sign-in').showModal();

/** Learns what the stored token may do, and forgets one that has been revoked. */
export async function loadSession() {
  const before = switches;
  const answer = await readJson('/v1/token').then(readRole).catch((error) => error.code === 401 && { role: null });
  if (!answer || switches !== before) return;
  const isNews = session.role !== answer.role;
  session.role = answer.role;
  if (!answer.role) useToken(null);
  want(isNews && mayWrite() ? 'refresh' : 'redraw');
}

/** @type {(token: string | null, role: typeof session.role) => void} */
function switchSession(token, role) {
  switches++;
  useToken(token);
  session.role = role;
  want('redraw');
  want('reconnect');
  want('refresh');
}

export const signOut = () => switchSession(null, null);

/** @param {import('./form.js').Values} values */
async function signIn({ token }) {
  if (!/^[0-9a-f]{64}$/i.test(token)) throw new Error('A token is 64 hexadecimal digits. Paste the contents of the token file');
  const { role } = readRole(await tryToken(token).catch((error) => {
    throw error.code === 401 ? new Error('This member does not recognise that token. Each member has its own') : error;
  }));
  if (role === 'list' || role === 'own' || role === 'report,list' || role === 'report,own') throw new Error('That token only fetches lists and certificates. This page needs one that may read');
  byId('sign-in').close();
  switchSession(token, role);
}

/** Stands in for a form that needs a write token. @param {string} action */
export const signInPrompt = (action) => [
  hint(session.role && 'Your token is read-only. ', `You need a write token to ${action}.`),
  html('p', {}, button(`Sign in to ${action}`, openSignIn)),
];

export function wireSignIn() {
  byId('sign-in').append(form('Sign in', signIn,
    field('Access token', input('token', { type: 'password', required: true, autofocus: true }),
      'To get one, run “credimus token add browser --role write” on the member’s machine. It is sent only to this member, and forgotten when you close the tab.'),
    !isSecureContext && html('p', { class: 'notice warn' }, 'This connection is not encrypted. Others on the network could read your token.')));
}
