/**
 * The questions that `ListRestrictions` asks about a whole list, as a decision tree. They are the same for all lists of
 * an association type, so the tree is made once for a schema. Often it has no question at all: below a readable
 * message, `mayRead(message)` is known before any reaction is read.
 */
import type { Declarations } from '../declarations.ts';
import type { AssociationType, EntityId } from '../identifiers.ts';
import { oncePer } from '../once-per.ts';
import type { Rule } from './access-rules.ts';
import { rightsOf } from './read-rights.ts';
import { ListRestrictions, wholeList } from './restricted-list.ts';
import type { Asking, ListHistory, Place, Restriction } from './restricted-list.ts';

export type ListQuestion =
  | { readonly rule: null; readonly left: Restriction | null }
  | {
      readonly rule: Rule;
      /** Where the rule is decided, or null for the owner of the list. */
      readonly at: Place | null;
      readonly next: (holds: boolean) => ListQuestion;
    };

/** Stands for the owner while the tree is made. */
const anyOwner = 0 as EntityId;

/** For each type, a tree for each of the four histories. */
const treesOf = oncePer((_declarations: Declarations) => new Map<AssociationType, ListQuestion[]>());

export function firstQuestion(declarations: Declarations, history: ListHistory, type: AssociationType): ListQuestion {
  const [leadsBack, hasDeclaredOwners] = [history.leadsBack(type), history.hasDeclaredOwners(type)];
  const all = treesOf(declarations);
  const trees = all.get(type) ?? [];
  if (trees.length === 0 && declarations.associations.has(type)) all.set(type, trees);
  return (trees[2 * Number(leadsBack) + Number(hasDeclaredOwners)] ??= questionAfter([], () => {
    const fixed = { leadsBack: () => leadsBack, hasDeclaredOwners: () => hasDeclaredOwners };
    return new ListRestrictions(declarations, fixed).of(wholeList(rightsOf(declarations), anyOwner, type));
  }));
}

/** A branch is made when it is first taken. */
function questionAfter(answers: readonly boolean[], ask: () => Asking<Restriction | null>): ListQuestion {
  const asking = ask();
  const step = answers.reduce((_, answer) => asking.next([answer]), asking.next());
  if (step.done === true) return { rule: null, left: step.value };
  const [at = anyOwner] = step.value.at;
  const branches: ListQuestion[] = [];
  return {
    rule: step.value.rule,
    at: at === anyOwner ? null : at,
    next: (holds) => (branches[Number(holds)] ??= questionAfter([...answers, holds], ask)),
  };
}
