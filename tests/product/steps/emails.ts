/** Each person has an address of their own. Once it is confirmed, it leads to their account for as long as that exists. */
import { deepStrictEqual } from 'node:assert/strict';
import { existsSync, readFileSync, rmSync } from 'node:fs';
import { waitFor } from '#tests/support/wait.ts';
import { itOf, type Run, type Session } from '../run.ts';
import { waitMsMax } from '../site/site.ts';

export function emailOf(tag: string): string {
  return `${tag}@example.org`;
}

/** Takes the code out of the mailbox of a person. */
export async function mailedCode(run: Run, tag: string, purpose: string): Promise<string> {
  const file = `${run.site.folder}/${purpose}-${emailOf(tag)}.log`;
  const read = (): string => (existsSync(file) ? readFileSync(file, 'utf8') : '');
  await waitFor('the link', () => read().endsWith('\n'), waitMsMax);
  const [code = ''] = read().split('\n');
  rmSync(file);
  return code;
}

export async function confirmEmail(run: Run, session: Session): Promise<void> {
  const name = run.graph.entities.get(session.tag)?.values['handle'];
  const state = `query @read(consistency: LINEARIZABLE) { it: accountWithName(name: "${name}") { email pendingEmail } }`;
  const before = await run.ask(run.operator(), { query: state }, { isVerbatim: true });
  deepStrictEqual(itOf(before), { email: null, pendingEmail: emailOf(session.tag) });
  const query = `mutation { confirmEmail(code: "${await mailedCode(run, session.tag, 'confirm-email')}") }`;
  deepStrictEqual((await run.ask(run.clientOf(session)(), { query }, { isVerbatim: true })).errors, undefined);
  run.confirmed.add(session.tag);
}

export async function checkEmail(run: Run, tag: string): Promise<void> {
  const query = `query @read(consistency: LINEARIZABLE) { it: accountWithEmail(email: "${emailOf(tag).toUpperCase()} ") { name } }`;
  const result = await run.ask(run.operator(), { query }, { isVerbatim: true });
  const person = run.confirmed.has(tag) ? run.graph.entities.get(tag) : undefined;
  deepStrictEqual([result.errors, itOf(result)], [undefined, person ? { name: person.values['handle'] } : null]);
}
