// The list that the tests of topics look at.
import { api, world } from './harness.mjs';

export const MARKUP = '<img src=x>';
const LISTED = [...Array.from({ length: 28 }, (_, i) => `bad-${i}.example`), '192.0.2.0/24', MARKUP];
export const NOTE = '<script>alert(1)</script> 412 failed logins';

async function reportAll() {
  const report = (subject, llr) => ({ topic: 'threats', subject, observation: 'feed', llr, content: subject.includes('/') ? NOTE : undefined });
  await Promise.all([2, 3, 4].map((i) => api('evidence?ack=final', [...LISTED.map((subject) => report(subject, '1.4')), report('fine.example', '-1.4')], world.peers[i])));
  await api('evidence?ack=final', report('bad-0.example', '-3'), world.peers[5]);
}

let filled = null;

export const fill = () => (filled ??= reportAll());
