import { pathOf } from '#server/graph/rules/access-rules.ts';
import type { Edit } from '../advice/edits.ts';
import type { recipes } from '#server/declarations/recipes.ts';
import type { Change } from './changes.ts';
import { needsRole } from './demands.ts';
import type { Way } from './search.ts';

/** Something that the rules allow, and that their author has probably not seen. */
export interface Finding {
  /** The type or field to fix, such as `Club.owner`. */
  readonly place: string;
  /** The path of the grant that allows it. */
  readonly who: string;
  /** What they can do then, as `@intended` states it, such as `delete Club`. */
  readonly privilege: string;
  /** The beginning of the sentence, such as `"admins" may change Club.owner`. */
  readonly action: string;
  /** The edits to try, the best first. It gets the ways in which this and the other findings at its place come about. */
  readonly edits: (holes: readonly Way[]) => readonly Edit[];
  /** What to read if no edit passes its trial. */
  readonly recipe: keyof typeof recipes;
  /** It leaks and loses nothing, so the schema starts with it. */
  readonly isHarmless?: true;
  /** A stated `onDelete: DETACH` at its place accepts it, as `@intended` does. */
  readonly isEndedByDetach?: true;
  /** Says what is probably meant, before the link to the recipe. */
  readonly hint?: string;
  /** For whom an edit may stop this kind of change. Default: for those with the same grant. */
  readonly stoppedFor?: 'everybody' | 'nobody' | undefined;
  /** The change, and the way in which the rules allow it. Absent if the finding needs no change. */
  readonly change?: Change;
  readonly way?: Way;
  /** The line of the rule that is concerned. It is reported if the place is not in a file of the app. */
  readonly location: string | undefined;
}

/** Who makes a change: the first grant that says anything about them. Undefined: no grant is stated. */
export function whoIn({ grants }: Pick<Way, 'grants'>): string | undefined {
  const paths = grants
    .filter(({ demand }) => demand.right !== 'read')
    .map(({ clause }) => (needsRole(clause) && pathOf(clause) === 'everybody' ? 'caller' : pathOf(clause)));
  return paths.find((path) => path !== 'everybody') ?? paths[0];
}

/** The same without the grants for an entity as it was, when it may have been the client's own. */
export function whoAfterwards({ grants }: Way): string | undefined {
  return whoIn({ grants: grants.filter(({ demand }) => demand.right !== 'update' || demand.time === 'after') });
}
