/** `account`: shows or changes one account, or gives many people their email addresses. */
import { GraphError } from '#server/client/client.ts';
import { connectCommand } from '#server/client/command-token.ts';
import { UsageError } from '#server/config/usage-error.ts';
import { readTextFile } from '#server/import-export/text/read-text-file.ts';
import { operate, type ClusterTarget } from './cluster-commands.ts';
import { emailRows } from './email-table.ts';
import { readPassword } from './read-password.ts';

interface AccountOptions extends ClusterTarget {
  readonly operator?: boolean | undefined;
  readonly email?: string | undefined;
  readonly emails?: string | undefined;
  readonly show?: boolean | undefined;
}

type AccountState = Readonly<Record<string, string | number | readonly string[] | null>>;

const fileBytesMax = 64 * 2 ** 20;
const requestsAtOnce = 32;
/** The errors that are about one row. Any other one ends the command. */
const codesOfRow: ReadonlySet<string> = new Set(['BAD_INPUT', 'CONFLICT', 'NOT_FOUND', 'REFUSED', 'TOO_LARGE']);

export async function accountCommand(name: string | undefined, options: AccountOptions): Promise<string> {
  const { email, emails, operator, show = false } = options;
  if (show && name !== undefined && (email ?? emails ?? operator) === undefined) return showAccount(name, options);
  if (show) throw new UsageError('give --show with the name of an account, and without a change.');
  if (emails !== undefined && (name ?? email ?? operator) === undefined) return setEmails(emails, options);
  if (emails !== undefined || name === undefined)
    throw new UsageError('give either the name of an account, or --emails alone.');
  const password = (operator ?? email) === undefined ? await readPassword() : null;
  const document = `mutation Account($name: String!, $password: String, $operates: Boolean, $email: String) {
    setAccount(name: $name, password: $password, operates: $operates, email: $email) }`;
  const done = `the account of ${name} is changed; all of its sessions have ended`;
  return operate(options, document, { name, password, operates: operator ?? null, email }, done);
}

async function showAccount(name: string, { json, urls }: ClusterTarget): Promise<string> {
  const document = `query Account($name: String!) @read(consistency: LINEARIZABLE) {
    account: accountWithName(name: $name) { name role email pendingEmail providers passkeys } }`;
  const { account } = await connectCommand(urls).query<{ readonly account: AccountState | null }>(document, { name });
  if (account === null) throw new UsageError(`there is no account with the name ${name}.`);
  const lines = Object.entries(account).map(([field, value]) => `${field}: ${String(value ?? '') || 'none'}`);
  return json ? JSON.stringify(account) : lines.join('\n');
}

/** Goes on after a row that is refused, and reports it. Sending a row again changes nothing. */
async function setEmails(file: string, { json, urls }: ClusterTarget): Promise<string> {
  const text = readTextFile(file, { bytesMax: fileBytesMax });
  const client = connectCommand(urls);
  type Declared = { readonly declared: { readonly subject: { readonly property: string } | null } };
  const { declared } = await client.query<Declared>('{ declared { subject { property } } }');
  const rows = emailRows(text, declared.subject?.property ?? 'handle');
  const document = 'mutation Email($name: String!, $email: String!) { setAccount(name: $name, email: $email) }';
  const waiting = rows.values();
  let [refused, skipped] = [0, 0];
  const refuse = (line: number, problem: string): void => {
    refused += 1;
    process.stderr.write(`line ${line}: ${problem}\n`);
  };
  const work = async (): Promise<void> => {
    for (const { line, ...row } of waiting) {
      if ('problem' in row) refuse(line, row.problem);
      else if (row.email === null) skipped += 1;
      else
        await client.mutate(document, row).catch((error: unknown) => {
          if (!(error instanceof GraphError) || !codesOfRow.has(error.code)) throw error;
          refuse(line, error.message);
        });
    }
  };
  await Promise.all(Array.from({ length: requestsAtOnce }, work)).finally(() => client.close());
  if (refused > 0) process.exitCode = 1;
  const set = rows.length - refused - skipped;
  if (json) return JSON.stringify({ set, refused, skipped });
  return `addresses set: ${set}, refused: ${refused}${skipped > 0 ? `, rows without an address: ${skipped}` : ''}`;
}
