/** Reads the names and email addresses from a table of people, for `account --emails`. */
import { UsageError } from '#server/config/usage-error.ts';
import { isMissing } from '#server/import-export/formats/cell-values.ts';
import { withoutApostrophe } from '#server/import-export/formats/column.ts';
import { plain } from '#server/import-export/formats/columns.ts';
import { tableRows } from '#server/import-export/formats/table-form.ts';

/** `email` is null for a person without an email address. */
export type EmailRow = { readonly line: number } & (
  | { readonly name: string; readonly email: string | null }
  | { readonly problem: string }
);

type Cells = readonly string[];

/** `key`: the property that is the name of an account. Throws UsageError if the two columns cannot be told. */
export function emailRows(text: string, key: string): readonly EmailRow[] {
  const rows = tableRows(text.split(/\r\n?|\n/), { key });
  const table = rows.map(({ cells }) => (cells instanceof Error ? [] : cells));
  const firstEmail = table.findIndex((cells) => cells.some(hasAt));
  const above = firstEmail < 0 ? table : table.slice(0, firstEmail);
  // The header is the row that names the key, or else a full first row without an email address.
  const named = above.findIndex((cells) => cells.some((title) => plain(title) === plain(key)));
  const header = named < 0 && above[0]?.[1] ? 0 : named;
  const data = table.slice(header + 1);
  if (data.length === 0) return [];
  const titles = table[header]?.map(plain) ?? table[firstEmail]?.map(() => '') ?? [];
  const columns = columnsOf(titles, data, key);
  return rows.slice(header + 1).map(({ cells, line }) => {
    if (cells instanceof Error) return { line, problem: cells.message };
    if (cells.slice(titles.length).some((cell) => cell !== ''))
      return { line, problem: `it has ${cells.length} values where ${titles.length} are expected` };
    const [name = '', email = ''] = [cells[columns.name], cells[columns.email]];
    if (isMissing(email)) return { line, name, email: null };
    if (name === '') return { line, problem: 'the name is missing' };
    return { line, name: withoutApostrophe(name), email: withoutApostrophe(email) };
  });
}

/** It never chooses between two columns by chance, since a wrong email address would give an account to somebody else. */
function columnsOf(titles: Cells, data: readonly Cells[], key: string): Readonly<Record<'name' | 'email', number>> {
  const all = [...titles.keys()];
  const withEmails = all.filter((column) => data.some((cells) => hasAt(cells[column] ?? '')));
  // Where names are email addresses, two columns of them hold the present one and the next.
  if (titles.length === 2 && withEmails.length === 2 && !isEmailTitle(titles[0])) return { name: 0, email: 1 };
  const titled = titles.indexOf(plain(key));
  const name = titled < 0 && titles.length === 2 ? 0 : titled;
  if (name < 0) throw new UsageError(`the table needs a column with the title ${key}. Nothing was changed.`);
  const [email] =
    [
      withEmails.filter((column) => titles.length === 2 && column !== name),
      all.filter((column) => isEmailTitle(titles[column])),
      withEmails.filter((column) => column === name && withEmails.length === 1),
      withEmails.filter((column) => titles[column]?.includes('mail')),
    ].find((columns) => columns.length === 1) ?? [];
  if (email === undefined)
    throw new UsageError('the table needs one column with the title email. Nothing was changed.');
  return { name, email };
}

function isEmailTitle(title = ''): boolean {
  return /^e?mail(?:address)?$/.test(title);
}

function hasAt(cell: string): boolean {
  return cell.includes('@');
}
