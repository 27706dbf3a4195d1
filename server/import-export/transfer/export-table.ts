import Papa from 'papaparse';
import { formulaStart } from '#server/import-export/formats/column.ts';
import { isAmbiguous } from '#server/import-export/formats/quoted-cells.ts';
import type { DeclaredType } from '#server/import-export/seed/declared-entities.ts';
import { associationTypeOf, noAssociation, typeNamed } from './declared-types.ts';
import { exportWith, type ExportSummary } from './export-graph.ts';
import type { ExportForm } from './export-stage.ts';
import type { ImportOptions } from './import-source.ts';
import type { EntityLine } from './graph-file.ts';

export interface TableExportOptions extends ImportOptions {
  readonly type?: string | undefined;
  /** The type of the associations that the table has. Default: friendships. */
  readonly edge?: string | undefined;
}

/** Writes the entities or the associations of one type as CSV. */
export async function exportTable(options: TableExportOptions): Promise<ExportSummary> {
  const { type } = options;
  return await exportWith(options, ({ types }) => {
    if (type !== undefined) {
      const { key, properties } = typeNamed(type, types);
      return { outline: [{ type, associations: [] }], form: csvForm('entity', new Map([[type, key]]), properties) };
    }
    const edge = associationTypeOf(options.edge ?? 'friend', types);
    const owners = types.filter(({ associations }) => associations.some((each) => each.type === edge));
    const association = owners[0]?.associations.find((each) => each.type === edge);
    if (association === undefined) throw noAssociation(edge, undefined, types);
    const associations = [{ type: edge, isSymmetric: association.inverse === edge }];
    // The entities at the other end are read for their names.
    const targets = types.filter((each) => association.to.includes(each.type) && !owners.includes(each));
    const ends = [
      ...targets.map((each) => ({ type: each.type, associations: [] })),
      ...owners.map((each) => ({ type: each.type, associations })),
    ];
    return {
      outline: ends,
      form: csvForm('association', new Map(types.map((each) => [each.type, each.key])), association.properties),
    };
  });
}

/** Without this mark, spreadsheets assume another encoding, which garbles names. */
const byteOrderMark = '\uFEFF';

/**
 * Writes one table: the entities of a type, or the associations of a type. Importing the table restores them. `keys`: for each entity type,
 * the property that names its entities. Null: they are named by their ids.
 */
function csvForm(
  holds: 'entity' | 'association',
  keys: ReadonlyMap<string, string | null>,
  declared: DeclaredType['properties'],
): ExportForm {
  const ofJson = new Set(declared.filter(({ type }) => type === 'JSON').map(({ name }) => name));
  const titles = new Set<string>();
  const cellsOf = (properties: EntityLine['properties']): readonly unknown[] =>
    [...titles].map((name) => {
      const value = properties[name];
      const isJson = typeof value === 'string' ? ofJson.has(name) : typeof value === 'object' && value !== null;
      return isJson ? JSON.stringify(value) : value;
    });
  const nameOf = ({ id, type, properties }: EntityLine): string => {
    const key = keys.get(type) ?? null;
    const name = key === null ? null : properties[key];
    return typeof name === 'string' ? name : id;
  };
  return {
    holdsFiles: false,
    nameOf,
    note: ({ kind, type, properties }) => {
      const key = kind === 'entity' ? keys.get(type) : null;
      if (kind === holds) for (const name of Object.keys(properties)) if (name !== key) titles.add(name);
    },
    text: (line, nameOfId) => {
      if (line.kind === 'graph') {
        if (holds === 'entity') titles.add('createdAt');
        const first = holds === 'entity' ? [[...keys.values()][0] ?? 'id'] : ['from', 'to', 'time'];
        return `${byteOrderMark}${row([...first, ...titles])}`;
      }
      if (line.kind === 'association')
        return row([nameOfId(line.from), nameOfId(line.to), line.time, ...cellsOf(line.properties)]);
      if (line.kind !== 'entity' || holds !== 'entity') return '';
      // An undeclared property `createdAt` wins: it holds the time that an import could not set.
      return row([nameOf(line), ...cellsOf({ createdAt: line.createdAt, ...line.properties })]);
    },
  };
}

/** Texts that a spreadsheet would take for a formula get an apostrophe before them, which an import removes again. */
function row(cells: unknown[]): string {
  const quotes = (value: unknown): boolean => typeof value === 'string' && isAmbiguous(value);
  return `${Papa.unparse([cells], { quotes, escapeFormulae: formulaStart })}\n`;
}
