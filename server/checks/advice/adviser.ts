/** Chooses the advice of a warning. Only this file puts an edit into words, and only after it has tried the edit on a copy of the schema. */
import type { SchemaDeclarations } from '#server/declarations/read-declarations.ts';
import { findingsOf } from '../escalations/all-findings.ts';
import type { Finding } from '../escalations/finding.ts';
import { forgery } from '../escalations/foreign-writes.ts';
import { pathsText } from '../escalations/rule-texts.ts';
import { Search } from '../escalations/search.ts';
import { boundedTrials, type Edit, type StatedGrant } from './edits.ts';
import { mayGiveRight } from './gained-rights.ts';
import { stopsOtherUse } from './lost-uses.ts';
import { recipes } from '#server/declarations/recipes.ts';

/** Each trial reads all types again, also when a node starts. So a schema with 10 types gets 20 trials, and one with 100 gets 2. */
const triedTypesMax = 200;

interface AdviserOptions extends Pick<SchemaDeclarations, 'readEdited'> {
  /** The search that has found the findings. Trials use up the rest of its steps. */
  readonly search: Search;
  /** All findings, and those among them that no `@intended` covers. */
  readonly findings: readonly Finding[];
  readonly open: readonly Finding[];
}

export class Adviser {
  readonly #options: AdviserOptions;
  readonly #try: ReturnType<typeof boundedTrials>;

  constructor(options: AdviserOptions) {
    this.#options = options;
    this.#try = boundedTrials(options, triedTypesMax / options.search.empty.declarations.entities.size);
  }

  /** The first edit that passes its trial, or else a link to the manual. `others`: the further findings at the same place. */
  adviceOn(finding: Finding, others: readonly Finding[]): string {
    // An owner who hands something over names another person, but gets no right by it.
    const holes = [finding, ...others.filter(({ privilege }) => privilege !== forgery)].flatMap(({ way }) => way ?? []);
    const edit = finding.edits(holes).find((each) => this.#passes(each, finding));
    return edit ? describeEdit(edit) : `${finding.hint ? `${finding.hint}: ` : ''}see ${recipes[finding.recipe]}`;
  }

  #passes(edit: Edit, finding: Finding): boolean {
    const { search, open } = this.#options;
    const before = search.empty.declarations;
    const after = search.isCut ? null : this.#try([edit]);
    if (after === null || mayGiveRight({ before, after })) return false;
    const again = new Search(after, { stepsMax: search.stepsMax - search.steps });
    const isGood =
      !stopsOtherUse({ before: search, after: again }, open, finding) && this.#isMended(finding, findingsOf(again));
    return search.charge(again.steps) && isGood;
  }

  /** Whether no grant gives the privileges of the warning at its place any more, and no new finding has come. */
  #isMended({ place, who, action }: Finding, left: readonly Finding[]): boolean {
    const { findings, open } = this.#options;
    const key = (each: Finding): string => `${each.place} ${each.privilege}`;
    const here = open.filter((each) => each.place === place);
    const warned = new Set(here.filter((each) => each.who === who && each.action === action).map(key));
    const known = new Set(findings.map(key));
    const intended = new Set(
      [...new Set(findings).difference(new Set(open))].map((each) => `${key(each)} ${each.who}`),
    );
    return left.every((each) =>
      warned.has(key(each)) ? intended.has(`${key(each)} ${each.who}`) : known.has(key(each)),
    );
  }
}

function describeEdit(edit: Edit): string {
  switch (edit.kind) {
    case 'protect':
      return `protect ${edit.place} with ${edit.directives}`;
    case 'replace':
      return edit.paths.length === 0
        ? `remove ${describeGrant(edit.grant, 'from')}`
        : `replace ${describeGrant(edit.grant)} with ${pathsText(edit.paths)}`;
    case 'limit':
      return `limit ${describeGrant(edit.grant)} with ${edit.argument}: ${edit.condition}`;
    case 'inline-where':
      return `replace ${describeGrant(edit.grant)} and the condition of its where with ${pathsText([edit.path])}`;
  }
}

/** Such as `"person" in create of Membership`. */
function describeGrant({ path, conditions, right, place }: StatedGrant, preposition = 'in'): string {
  const which = conditions === '' ? ' without conditions' : (conditions ?? '');
  return `${JSON.stringify(path)}${which} ${preposition} ${right} of ${place}`;
}
