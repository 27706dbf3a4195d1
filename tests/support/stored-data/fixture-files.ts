/** What the fixtures have from 0.6.0 on: public and private files, and confirmed email addresses. */
import { connect } from '#server/client/client.ts';
import { askForData } from '../cluster/cluster-process.ts';
import { bearing } from './fixture-app.ts';

export const guide = new File(['%PDF-1.7 a guide'], 'Führer 海.pdf', { type: 'application/pdf' });

export const paper = new File(['a,b\n1,2\n'], 'sums.csv', { type: 'text/csv' });

/** A second paper, which is too large for the log. Only the fixtures of 0.6.0 and 0.7.0 have it. */
export const longPaper = new File(['a long line\n'.repeat(30_000)], 'long.txt', { type: 'text/plain' });

export const emails = { mira: 'Mira@Example.org', noor: 'noor@bücher.example' } as const;

/** Writes into a cluster with accounts, with the token of an operator. */
export async function writeFilesAndEmails(url: string, token: string): Promise<void> {
  const client = connect([url], { token });
  const input = {
    name: 'Trip',
    guide: await client.sendFile(guide),
    papers: [await client.sendFile(paper, { private: true })],
  };
  const create = 'mutation ($input: CreateBinderInput!) { createBinder(input: $input) { binder { id } } }';
  await askForData(url, create, { input }, bearing(token));
  const setEmail = 'mutation ($name: String!, $email: String) { setAccount(name: $name, email: $email) }';
  for (const [name, email] of Object.entries(emails)) await askForData(url, setEmail, { name, email }, bearing(token));
}
