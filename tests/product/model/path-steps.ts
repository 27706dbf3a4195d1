/** The steps of a path, such as `loanParentOf(shade: HIGH).loanOwner`. */
import type { Condition, Value } from './app.ts';

const equals = (property: string, value: Value): Condition => ({ kind: 'value', property, operator: 'eq', value });

/** What a step may have in parentheses, and what that means. Each of the app's own types has these properties. */
export const stepConditions: Readonly<Record<string, Condition>> = {
  'shade: HIGH': equals('shade', 'HIGH'),
  'shade: LOW': equals('shade', 'LOW'),
  'shade: [MID, HIGH]': { kind: 'or', of: [equals('shade', 'MID'), equals('shade', 'HIGH')] },
  'size: { gte: 3 }': { kind: 'value', property: 'size', operator: 'gte', value: 3 },
  'shade: MID, size: { lt: 7 }': {
    kind: 'and',
    of: [equals('shade', 'MID'), { kind: 'value', property: 'size', operator: 'lt', value: 7 }],
  },
};

/** In a list along paths, a step may also ask about what rules hide: a secret, or the owner of an entity. */
export const listStepConditions: Readonly<Record<string, Condition>> = {
  ...stepConditions,
  'secret: { lt: 6 }': { kind: 'value', property: 'secret', operator: 'lt', value: 6 },
  'secret: null': equals('secret', null),
  'id: { isMe: false }': { kind: 'isMe', value: false },
  ...Object.fromEntries(
    ['toolOwner', 'loanOwner', 'noteOwner'].flatMap((field): [string, Condition][] => [
      [`${field}: null`, { kind: 'unset', field }],
      [
        `${field}: { secret: { gte: 3 } }`,
        { kind: 'leadsTo', field, to: { kind: 'value', property: 'secret', operator: 'gte', value: 3 } },
      ],
    ]),
  ),
};

/** How often a rule follows a repeated step. */
export const repetitionsMax = 8;

interface Step {
  readonly field: string;
  readonly isRepeated: boolean;
  readonly where: Condition | undefined;
}

/** The model asks for the same few paths millions of times. */
const stepsOfPaths = new Map<string, readonly Step[]>();

export function stepsIn(path: string): readonly Step[] {
  return stepsOfPaths.getOrInsertComputed(path, parsePath);
}

function parsePath(path: string): readonly Step[] {
  return path.split('.').flatMap((step) => {
    const [field = '', condition = ''] = step.split(/[()]/);
    return ['self', 'target', 'everybody', 'signedIn'].includes(field)
      ? []
      : { field: field.replace('+', ''), isRepeated: field.endsWith('+'), where: listStepConditions[condition] };
  });
}

export function fieldsIn(path: string): string[] {
  return stepsIn(path).map(({ field }) => field);
}

export function hasConditions(path: string): boolean {
  return stepsIn(path).some(({ where }) => where !== undefined);
}
