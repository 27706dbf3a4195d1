import type { Random } from '../random.ts';
import type { FaultProfile, ProfileKind } from './fault-profile.ts';
import { drawAnyProfile } from './fault-profiles/any-profile.ts';
import { drawChurn } from './fault-profiles/churn.ts';
import { drawLag } from './fault-profiles/lag.ts';
import { drawLateAnswers } from './fault-profiles/late-answers.ts';
import { drawNewDisks } from './fault-profiles/new-disks.ts';
import { drawProductTimings } from './fault-profiles/product-timings.ts';
import { drawQuickSuccession } from './fault-profiles/quick-succession.ts';

/**
 * Half of the seeds use the fault profile `any`. The others use kinds that create rare situations. With `only`, all seeds use
 * that kind.
 */
export function drawProfile(random: Random, only: ProfileKind | null): FaultProfile {
  const any = drawAnyProfile(random);
  const drawn = random.next();
  const kind = only ?? kindOf(drawn);
  switch (kind) {
    case 'any':
      return any;
    case 'lag':
      return { ...any, ...drawLag(random) };
    case 'late':
      return { ...any, ...drawLateAnswers(random) };
    case 'succession':
      return { ...any, ...drawQuickSuccession(random) };
    case 'churn':
      return { ...any, ...drawChurn(random) };
    case 'new-disks':
      return { ...any, ...drawNewDisks(random) };
    case 'product':
      return { ...any, ...drawProductTimings(random) };
  }
}

function kindOf(drawn: number): ProfileKind {
  if (drawn < 0.5) return 'any';
  if (drawn < 0.6) return 'lag';
  if (drawn < 0.76) return 'succession';
  if (drawn < 0.81) return 'churn';
  if (drawn < 0.86) return 'new-disks';
  return drawn < 0.93 ? 'late' : 'product';
}
