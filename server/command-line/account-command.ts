/** `account`: changes one account, or gives many people their email addresses. */
import { connect, GraphError } from '#server/client/client.ts';
import { UsageError } from '#server/config/usage-error.ts';
import { RowSplitting } from '#server/files/formats/table-rows.ts';
import { readTextFile } from '#server/files/text/read-text-file.ts';
import { operate, type ClusterTarget } from './cluster-commands.ts';
import { readPassword } from './read-password.ts';

interface AccountOptions extends ClusterTarget {
  readonly operator?: boolean | undefined;
  readonly email?: string | undefined;
  readonly emails?: string | undefined;
}

const fileBytesMax = 64 * 2 ** 20;
const requestsAtOnce = 32;
/** The errors that are about one row. Any other one ends the command. */
const codesOfRow: ReadonlySet<string> = new Set(['BAD_INPUT', 'CONFLICT', 'NOT_FOUND', 'REFUSED', 'TOO_LARGE']);

export async function accountCommand(name: string | undefined, options: AccountOptions): Promise<string> {
  const { email, emails, operator } = options;
  if (emails !== undefined && (name ?? email ?? operator) === undefined) return setEmails(emails, options);
  if (emails !== undefined || name === undefined)
    throw new UsageError('give either the name of an account, or --emails alone.');
  const password = (operator ?? email) === undefined ? await readPassword() : null;
  // For mixed nodes of 0.5.0: they do not know the argument.
  const [variable, argument] = email === undefined ? ['', ''] : [', $email: String', ', email: $email'];
  const document = `mutation Account($name: String!, $password: String, $operates: Boolean${variable}) {
    setAccount(name: $name, password: $password, operates: $operates${argument}) }`;
  const done = `the account of ${name} is changed; all of its sessions have ended`;
  return operate(options, document, { name, password, operates: operator ?? null, email }, done);
}

/** Goes on after a row that is refused, and reports it. Sending a row again changes nothing. */
async function setEmails(file: string, { json, urls }: ClusterTarget): Promise<string> {
  const rows = readRows(file);
  const client = connect(urls);
  const document = 'mutation Email($name: String!, $email: String!) { setAccount(name: $name, email: $email) }';
  const waiting = rows.values();
  let refused = 0;
  const work = async (): Promise<void> => {
    for (const { email, line, name } of waiting)
      await client.mutate(document, { name, email }).catch((error: unknown) => {
        if (!(error instanceof GraphError) || !codesOfRow.has(error.code)) throw error;
        refused += 1;
        process.stderr.write(`line ${line}: ${error.message}\n`);
      });
  };
  await Promise.all(Array.from({ length: requestsAtOnce }, work)).finally(() => client.close());
  if (refused > 0) process.exitCode = 1;
  const set = rows.length - refused;
  return json ? JSON.stringify({ set, refused }) : `addresses set: ${set}, refused: ${refused}`;
}

/** The rows `name,address` of a CSV file. A first row without an address is its header. */
function readRows(file: string): readonly { readonly line: number; readonly name: string; readonly email: string }[] {
  const lines = readTextFile(file, { bytesMax: fileBytesMax }).split(/\r?\n/);
  const splitting = new RowSplitting({ separator: ',', arrow: null });
  return [...splitting.rows(lines), ...splitting.end()].flatMap(({ cells, line }, index) => {
    const [name, email, ...more] = cells instanceof Error ? [] : cells;
    if (!name || !email || more.length > 0)
      throw new UsageError(`${file}, line ${line}: expected a name, a comma and an address. Nothing was changed.`);
    return index === 0 && !email.includes('@') ? [] : [{ line, name, email }];
  });
}
