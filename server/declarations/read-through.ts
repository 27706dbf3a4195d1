/** Reads the paths of the fields with `@through`. */
import { isDeepStrictEqual } from 'node:util';
import { Kind, valueFromASTUntyped } from 'graphql';
import type { ConstDirectiveNode, FieldDefinitionNode } from 'graphql';
import { joinTypes, typesIn } from '#server/graph/declarations.ts';
import { isOpen, nobody, noRule, type Rule } from '#server/graph/rules/access-rules.ts';
import { isWithin } from '#server/graph/rules/within.ts';
import { isBuiltIn } from './later-files.ts';
import { entityTypeName, typeNamed } from '#server/graph/schema-names.ts';
import { widthMax } from '#server/graph/through-fields.ts';
import type { ThroughField, ThroughFields, ThroughPath, ThroughStep } from '#server/graph/through-fields.ts';
import { conditionsOfStep, whyNotRepeatable, writtenSteps, type WrittenStep } from './path-steps.ts';
import { directiveOf, directiveValue, namedType, givenValue, itemsOf } from './type-nodes.ts';
import { fieldAt, associationOf, type SchemaContext } from './schema-context.ts';

/** The longest path. Each step has to wait for the one before it. */
const stepsMax = 5;

/** The result has the stored names. */
export function readThrough(context: SchemaContext): ThroughFields {
  const { known, declared, errors } = context;
  const reader = new ThroughReader(context);
  const byType = new Map<string, Map<string, ThroughField>>();
  for (const object of known.objects)
    for (const node of object.fields ?? []) {
      if (directiveOf(node, 'through') === undefined) continue;
      const type = typeNamed(declared.entities, object.name.value)?.type;
      if (type === undefined) errors.add(node, `${object.name.value} has @through, and is not an @entity type`);
      const field = type === undefined ? null : reader.field(type, node);
      if (type !== undefined && field !== null) byType.getOrInsert(type, new Map()).set(node.name.value, field);
    }
  return byType;
}

class ThroughReader {
  readonly #context: SchemaContext;
  /** By `Type.field`. Null: it is being read. */
  readonly #fields = new Map<string, ThroughField | null>();

  constructor(context: SchemaContext) {
    this.#context = context;
  }

  /** The paths of a field. Null if the field has no `@through`, or is needed to read its own paths. */
  field(type: string, node: FieldDefinitionNode): ThroughField | null {
    const key = `${type}.${node.name.value}`;
    const directive = directiveOf(node, 'through');
    if (directive !== undefined && !this.#fields.has(key)) {
      this.#fields.set(key, null);
      this.#fields.set(key, this.#read(type, node, directive));
    }
    return this.#fields.get(key) ?? null;
  }

  #read(type: string, node: FieldDefinitionNode, directive: ConstDirectiveNode): ThroughField {
    const { known, declared, errors } = this.#context;
    const name = node.name.value;
    const refuse = (message: string): void => errors.add(directive, `${name} has @through, ${message}`);
    for (const other of ['association', 'index', 'default'])
      if (directiveOf(node, other) !== undefined) refuse(`so nothing is stored for it: leave @${other} out`);
    // The expansion has turned the list into a connection. Those that a module writes itself may lack `nodes`.
    const connection = namedType(node.type).name.value;
    if (known.field(connection, 'pageInfo') === undefined) refuse('so it must be a list, such as [Post!]!');
    const item = namedType(known.field(connection, 'nodes')?.type ?? anyEntity).name.value;
    const listed = known.typesOf(item);
    const paths = this.#paths(type, directive, 'paths', (ends) => {
      const other = typesIn(ends).find((end) => !listed.includes(this.#nameOf(end)));
      return other === undefined ? null : `leads to a ${this.#nameOf(other)}, and ${name} is a list of ${item}`;
    });
    const except = this.#paths(type, directive, 'except', (ends) =>
      typesIn(ends).some((end) => listed.includes(this.#nameOf(end)))
        ? null
        : `leads to a ${this.#nameOf(ends)}, so it removes nothing from a list of ${item}`,
    );
    if (itemsOf(givenValue(directive, 'paths')).length === 0) refuse('which needs at least one path');
    const [repeats, width] = [valueOf(directive, 'repeats') ?? false, valueOf(directive, 'width') ?? widthMax];
    if (typeof repeats !== 'boolean') refuse('whose repeats must be true or false');
    if (!(Number(width) >= 1 && Number(width) <= widthMax)) refuse(`whose width must be from 1 to ${widthMax}`);
    const itemType = typeNamed(declared.entities, item)?.type ?? item;
    const readers = declared.rules?.lists.get(type)?.get(name) ?? noRule;
    const secret = except.flatMap(({ steps }) => this.#hiddenAmong(steps, type))[0];
    if (secret !== undefined && !readers.grants && !readers.openedBy && !isBuiltIn(node))
      refuse(
        `and what it leaves out would tell of ${secret}, which rules hide: add @access(read: ["self"]), or @access(read: ["everybody"]) if that is meant`,
      );
    const checksEnds = paths.some(({ steps }) => (steps.at(-1)?.where.length ?? 0) > 0);
    return {
      name,
      ownerType: type,
      readers,
      itemType,
      paths,
      checksEnds,
      except,
      repeats: repeats === true,
      width: Number(width),
    };
  }

  /** The steps that a reader of the type `owner` may not be allowed to follow. `except` follows them all the same. */
  #hiddenAmong(steps: readonly ThroughStep[], owner: string): readonly string[] {
    const { associations, rules } = this.#context.declared;
    const readersOf = (type: string): Rule => rules?.types.get(type)?.read ?? noRule;
    return steps.flatMap((step, position) => {
      const ends = 'field' in step ? [] : [step.type, associations.get(step.type)?.inverse ?? ''];
      const passed = position < steps.length - 1 ? typesIn(step.toType) : [];
      const isHidden =
        ends.some((type) => !isOpen(rules?.associations.get(type)?.read ?? noRule)) ||
        passed.some((type) => type !== owner && !isWithin(readersOf(owner), asOfAnyEntity(readersOf(type))));
      if (!('field' in step)) return isHidden ? step.text : [];
      const inner = [...step.field.paths, ...step.field.except];
      return isHidden ? step.text : inner.flatMap((path) => this.#hiddenAmong(path.steps, owner));
    });
  }

  /** `checkEnds`: returns an error message if the path must not end at these types. */
  #paths(
    type: string,
    directive: ConstDirectiveNode,
    argument: string,
    checkEnds: (types: string) => string | null,
  ): readonly ThroughPath[] {
    const texts = new Set<string>();
    return itemsOf(givenValue(directive, argument)).flatMap((item) => {
      const text = item.kind === Kind.STRING ? item.value : '';
      const path = texts.has(text) ? 'is stated twice' : this.#path(type, text);
      texts.add(text);
      const wrong = typeof path === 'string' ? path : checkEnds(path.toType);
      if (wrong !== null) this.#context.errors.add(item, `${argument}: ${JSON.stringify(text)} ${wrong}`);
      return typeof path === 'string' ? [] : [path];
    });
  }

  /** Returns an error message if the path is invalid. */
  #path(type: string, text: string): ThroughPath | string {
    if (text === 'self') return { text, steps: [], toType: type };
    const written = writtenSteps(text) ?? [];
    if (written.length === 0 || written.some(({ name }) => !/^\w+$/.test(name)))
      return 'is not a path, such as "following.posts", "readings(status: FINISHED).book" or "replies+(isSpam: false)"';
    if (written.length === 1 && written[0]?.name === 'self' && !written[0].isRepeated)
      return 'has conditions at self, which takes none';
    if (written.length > stepsMax) return `has ${written.length} steps; at most ${stepsMax} are followed`;
    const steps: ThroughStep[] = [];
    let at = type;
    for (const each of written) {
      const [step = '', ...others] = typesIn(at).map((from) => this.#step(from, each));
      const wrong = others.find((other) => typeof other === 'string');
      if (typeof step === 'string') return step;
      if (wrong !== undefined) return wrong;
      if (others.some((other) => !isDeepStrictEqual(other, step)))
        return `cannot go on from a ${this.#nameOf(at)}: ${each.name} is not the same for all of them`;
      steps.push(step);
      at = step.toType;
    }
    return { text, steps, toType: at };
  }

  #step(type: string, written: WrittenStep): ThroughStep | string {
    const step = this.#withoutConditions(type, written);
    if (typeof step === 'string') return step;
    const where = conditionsOfStep(written, step.toType, this.#context);
    return typeof where === 'string' ? where : { ...step, where };
  }

  #withoutConditions(type: string, written: WrittenStep): ThroughStep | string {
    const { text, name, isRepeated } = written;
    const { declared } = this.#context;
    const node = fieldAt(this.#context, type, name);
    if (node !== undefined && directiveOf(node, 'through') !== undefined) {
      if (isRepeated) return `repeats ${name}, which has @through: only an association can be repeated`;
      const field = this.field(type, node);
      if (field === null) return `goes in a circle: ${name} needs itself. To repeat an association, write + after it`;
      return field.paths.length === 0
        ? `needs ${name}, which has no valid path`
        : { text, field, toType: endsOf(field), where: [] };
    }
    const association = associationOf(declared, node);
    if (association === undefined) return `leads nowhere: ${this.#nameOf(type)} has no association ${name}`;
    const wrong = isRepeated ? whyNotRepeatable(written, association, declared) : null;
    if (wrong !== null) return wrong;
    const inverse = declared.associations.get(association.inverse ?? '');
    const singleInverse = inverse?.single === true ? inverse.type : null;
    return { text, type: association.type, toType: association.toType, singleInverse, isRepeated, where: [] };
  }

  #nameOf(types: string): string {
    return entityTypeName(this.#context.declared, types);
  }
}

/** The part of a rule that holds at every entity, so that it can be compared with the rule of another type. */
function asOfAnyEntity({ grants, denials }: Rule): Rule {
  return denials.length > 0 ? nobody : { grants: grants?.filter(({ where }) => where.length === 0) ?? null, denials };
}

const anyEntity = { kind: Kind.NAMED_TYPE, name: { kind: Kind.NAME, value: 'Entity' } } as const;

function endsOf({ paths }: ThroughField): string {
  return joinTypes(paths.flatMap(({ toType }) => typesIn(toType)));
}

function valueOf(directive: ConstDirectiveNode, argument: string): unknown {
  const value = directiveValue(directive, argument);
  return value && valueFromASTUntyped(value);
}
