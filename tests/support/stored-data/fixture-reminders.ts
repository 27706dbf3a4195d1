/** What the fixtures have from 0.8.0 on: jobs with keys. */
import { askForData, askUntilAnswered } from '../cluster/cluster-process.ts';
import type { bearing } from './fixture-app.ts';

/** The text of each waiting job, by its key. */
export const reminders = { 'tide 海': 'High', ferry: 'At noon' } as const;

export const setReminder = 'mutation ($key: String!, $text: String) { setReminder(key: $key, text: $text) }';

/** One job is replaced and one is cancelled, so that the log and the archive have these commits too. */
export async function writeReminders(url: string): Promise<void> {
  const calls = [['ferry', 'At dawn'], ['walk', 'Later'], ['walk', null], ...Object.entries(reminders)];
  for (const [key, text] of calls) await askForData(url, setReminder, { key, text });
}

export async function readReminders(url: string, operator: ReturnType<typeof bearing>): Promise<object> {
  type Job = { readonly schedule: string; readonly input: { readonly text: string } };
  const query = `query @read(consistency: LINEARIZABLE) {
    jobs(where: { function: { eq: "remind" } }) { nodes { schedule input } } }`;
  const { jobs } = await askUntilAnswered<{ jobs: { nodes: readonly Job[] } }>(url, query, {}, operator);
  return Object.fromEntries(jobs.nodes.map(({ schedule, input }) => [schedule.replace('#remind ', ''), input.text]));
}
