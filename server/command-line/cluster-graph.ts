import type { StoredGraph } from '#server/checks/changes/compare-schema.ts';
import { GraphError } from '#server/client/client.ts';
import { rightsAdvice } from '#server/client/command-token.ts';
import { UsageError } from '#server/config/usage-error.ts';
import { joinTypes } from '#server/graph/declarations.ts';
import type { Guard } from '#server/graph/former-rules.ts';
import type { RecordedInputs } from '#server/graph/schema-change/recorded-inputs.ts';
import { ExportReader } from '#server/import-export/transfer/export-reader.ts';
import { valuesAt } from './cluster-values.ts';

interface Recorded {
  readonly entityTypes: readonly string[];
  readonly associationTypes: readonly { type: string; fromType: string; inverse: string | null; isList: boolean }[];
  readonly formerLists: readonly string[];
  readonly guards: readonly Guard[];
  readonly ruleInputs: RecordedInputs | null;
}

/** Only operators may ask for `storedCount`. Others would get a part of the record, and no data. */
const document = `query Recorded { undeclared(all: true) { storedCount(type: "") entityTypes formerLists ruleInputs
  associationTypes { type fromType inverse isList } guards { kind type name right } } }`;

/** The graph of a running cluster, read through its API. */
export async function graphAt(urls: readonly string[]): Promise<StoredGraph> {
  const reader = new ExportReader(urls);
  await reader.begin().catch(explain);
  const { undeclared } = await reader.client.query<{ undeclared: Recorded }>(document).catch(explain);
  const { associationTypes, entityTypes, formerLists, guards, ruleInputs } = undeclared;
  const typesAt = (association: string | null): string =>
    joinTypes(associationTypes.flatMap(({ type, fromType }) => (type === association ? fromType : [])));
  const associations = associationTypes.map(({ type, inverse, isList }) => {
    const single = !isList && !formerLists.includes(type);
    return [type, { fromType: typesAt(type), toType: typesAt(inverse), single, inverses: [inverse] }] as const;
  });
  const keys = new Map(entityTypes.map((type) => [type, null]));
  return {
    record: {
      associations: new Map(associations),
      keys,
      defaults: new Map(),
      guards,
      ...(ruleInputs && { ruleInputs }),
    },
    values: valuesAt(reader.client),
  };
}

function explain(error: unknown): never {
  const problem = 'The schema cannot be compared with the data';
  if (error instanceof GraphError && error.code === 'FORBIDDEN')
    throw new UsageError(`${problem}, since only operators read all of it; ${rightsAdvice}.`);
  if (error instanceof GraphError && error.code === 'BAD_INPUT')
    throw new UsageError(`${problem} of nodes before 0.9.0: stop them and use --data, or upgrade to 0.9.0 first.`);
  throw error;
}
