/** Reads what a function gives to `where`, `orderBy` and `thenBy`. It does for functions what GraphQL and `list-plan.ts` do for clients. */
import { Kind, type TypeNode } from 'graphql';
import * as is from '#consensus/collections/checks.ts';
import { filterableIn } from '#server/declarations/filterable.ts';
import type { KnownDefinitions } from '#server/declarations/typed/known-definitions.ts';
import { declaredAssociation, idOfType } from '#server/gateway/resolvers/arguments.ts';
import { hasShortenedBound } from '#server/gateway/lists/filterable.ts';
import { isIntact } from '#server/gateway/rules/schema-history.ts';
import { isComputed } from '#server/graph/computed/progress.ts';
import type { Computation } from '#server/graph/declarations.ts';
import { GraphError } from '#server/graph/errors.ts';
import type { FunctionContext } from '#server/graph/evaluation/app-functions.ts';
import type { Selection } from '#server/graph/evaluation/selected-list.ts';
import type { AssociationType, EntityId } from '#server/graph/identifiers.ts';
import { decodeGlobalId, encodeGlobalId } from '#server/graph/opaque-text.ts';
import { directions, type SortDirection } from '#server/graph/query/directions.ts';
import { withClient } from '#server/graph/query/id-parameters.ts';
import { sortForm } from '#server/graph/query/property-indexes.ts';
import { conditionsOf, IsCaller, ordersIn, type OrderBy, type Where } from '#server/graph/query/where.ts';
import { dependsOnClient } from '#server/graph/rules/client-conditions.ts';
import { subjectEntity } from '#server/graph/rules/subject-entity.ts';
import { checkedLeaf } from './function-inputs.ts';
import { describe } from './given-values.ts';
import type { ListName } from './messages.ts';

/** Deeper inputs have too many conditions anyway. */
const depthMax = 300;

/** Throws GraphError and KeysMissing. */
export function askedList(
  { id, association: name, given }: ListName,
  { context, known }: { readonly context: FunctionContext; readonly known: KnownDefinitions },
): Selection {
  const { declarations } = context.draft;
  const association = declaredAssociation(declarations, name);
  const stored = context.now.progress.leader?.indexes?.storedSchema() ?? null;
  const isPaired = (type: AssociationType): boolean =>
    stored !== null && declarations.associations.get(type)?.formerInverses === undefined;
  const computations = new Set<Computation>();
  const within = {
    from: decodeGlobalId(id).id,
    association: association.type,
    isIntact: isIntact({ isPaired, storedSchema: () => stored }, association),
  };
  if (given === undefined) return { within, where: [], orders: [], computations };
  const asked = filterableIn(
    {
      declarations,
      fieldOf: (type, field) => known.field(type, field),
      idOf: (text, type) => idOfType(text, type, 'id', declarations),
      isPaired,
      isComputed: (computation) => {
        computations.add(computation);
        return isComputed(declarations, computation);
      },
    },
    { type: association.toType, association },
  );
  const reader = new ListInputs(known, () => idOfCaller(context));
  const inputsOf = (argument: 'where' | 'orderBy', texts: readonly string[]): readonly Where[] => {
    const type = known.field(given.type, given.field)?.arguments?.find((each) => each.name.value === argument)?.type;
    if (type === undefined && texts.length > 0)
      throw new GraphError('BAD_INPUT', `${given.type}.${given.field} takes no ${argument}`);
    return type === undefined ? [] : texts.map((text) => reader.read(text, type, argument));
  };
  const stated = inputsOf('where', given.where).flatMap((each) =>
    conditionsOf(asked, each, sortForm, { isStrict: true }),
  );
  // A step of a field with `@through` may name the client.
  const where = stated.some(dependsOnClient) ? withClient(stated, personOfCaller(context)) : stated;
  // A query would mark its answer as partial.
  if (hasShortenedBound(where))
    throw new GraphError('LIMIT_EXCEEDED', 'where compares with more of a text than an index holds');
  return {
    within,
    where,
    orders: ordersIn(asked, inputsOf('orderBy', given.orders).map(asOrder), sortForm),
    computations,
  };
}

/** The caller's entity, or null if it has none. */
function personOfCaller({ draft, sender }: FunctionContext): EntityId | null {
  const subject = draft.declarations.rules?.subject;
  return (subject && subjectEntity(draft, subject, sender().actor ?? null)) ?? null;
}

/** The same as clients name it. */
function idOfCaller(context: FunctionContext): string | null {
  const [subject, id] = [context.draft.declarations.rules?.subject, personOfCaller(context)];
  return subject && id ? encodeGlobalId(subject.type, id) : null;
}

function asOrder(input: Where): OrderBy {
  const isDirection = (value: unknown): value is SortDirection =>
    typeof value === 'string' && Object.hasOwn(directions, value);
  return Object.fromEntries(Object.entries(input).map(([name, value]) => [name, isDirection(value) ? value : null]));
}

class ListInputs {
  readonly #known: KnownDefinitions;
  readonly #caller: () => string | null;

  constructor(known: KnownDefinitions, caller: () => string | null) {
    this.#known = known;
    this.#caller = caller;
  }

  read(json: string, type: TypeNode, argument: string): Where {
    const input = this.#value(JSON.parse(json), type, argument, 0);
    return is.record(input) ? input : {};
  }

  #value(value: unknown, type: TypeNode, path: string, depth: number): unknown {
    if (depth > depthMax) throw new GraphError('BAD_INPUT', 'where is nested too deep');
    if (type.kind === Kind.NON_NULL_TYPE) {
      if (value === null) throw new GraphError('BAD_INPUT', `${path} must not be null`);
      return this.#value(value, type.type, path, depth);
    }
    if (value === null) return null;
    if (type.kind === Kind.LIST_TYPE) {
      const items: readonly unknown[] = Array.isArray(value) ? value : [value];
      return items.map((item, index) => this.#value(item, type.type, `${path}[${index}]`, depth + 1));
    }
    const fields = this.#known.input(type.name.value)?.fields;
    if (fields === undefined) return checkedLeaf(value, type.name.value, path, this.#known);
    if (!is.record(value)) throw new GraphError('BAD_INPUT', `${path} must be an object, not ${describe(value)}`);
    const members = Object.entries(value).map(([name, member]) => {
      const field = fields.find((each) => each.name.value === name);
      if (field === undefined) {
        const names = fields.map((each) => each.name.value).join(', ');
        throw new GraphError(
          'BAD_INPUT',
          `${path} has no field ${JSON.stringify(name.slice(0, 100))}; there are ${names}`,
        );
      }
      const read = this.#value(member, field.type, `${path}.${name}`, depth + 1);
      // The filter of a property with the name `isMe` is an object.
      return [name, name === 'isMe' && typeof read === 'boolean' ? new IsCaller(this.#caller(), read) : read] as const;
    });
    return Object.fromEntries(members);
  }
}
