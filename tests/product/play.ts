/** Plays the run of a seed, and shrinks it if it fails. */
import { deepStrictEqual } from 'node:assert/strict';
import { inspect } from 'node:util';
import { auditPeople } from './checks/people.ts';
import { auditTables } from './checks/tables.ts';
import { drawApp } from './draw/draw-app.ts';
import { handles } from './draw/draw-changes.ts';
import { Draws } from './draw/draws.ts';
import { features, kinds } from './kinds.ts';
import { fieldOf, type App } from './model/app.ts';
import { Run, shortened } from './run.ts';
import { schemaOf } from './site/app-files.ts';
import type { Setup } from './site/site.ts';
import { carelessSteps } from './steps/careless-changes.ts';
import { clientSessionSteps } from './steps/client-sessions.ts';
import { deletedDataSteps } from './steps/deleted-data.ts';
import { creationTimeSteps, fileSteps } from './steps/files.ts';
import { questionSteps } from './steps/function-questions.ts';
import { filteredListSteps } from './steps/filtered-lists.ts';
import { answerSteps, functionSteps, guardSteps, visitorSteps } from './steps/functions.ts';
import { keySteps } from './steps/keys.ts';
import { mutationSteps, sendTyped } from './steps/mutations.ts';
import { liveFunctionSteps } from './steps/live-functions.ts';
import { lostFileSteps } from './steps/lost-files.ts';
import { personJobSteps } from './steps/jobs-as-people.ts';
import { keyedJobSteps } from './steps/keyed-jobs.ts';
import { myDataSteps } from './steps/my-data.ts';
import { namesakeSteps } from './steps/namesakes.ts';
import { operationSteps } from './steps/operations.ts';
import { pageSteps } from './steps/page-requests.ts';
import { pathSteps } from './steps/paths.ts';
import { join, peopleSteps, providerSteps } from './steps/people.ts';
import { signInLinkSteps } from './steps/sign-in-links.ts';
import { pictureSteps } from './steps/signed-urls.ts';
import { takeDownSteps } from './steps/taken-down-files.ts';
import { unusedUploadSteps } from './steps/unused-uploads.ts';
import { roleSteps } from './steps/roles.ts';
import { routeSteps } from './steps/routes.ts';
import { aggregateSteps, checkLive, readSteps } from './steps/reads.ts';
import { olderDataSteps, ruleSteps } from './steps/rules.ts';
import { NotApplicable, type Step } from './steps/step.ts';
import { strictWriteSteps } from './steps/strict-writes.ts';
import { undeclaredPropertySteps } from './steps/undeclared-properties.ts';
import { subscriptionSteps } from './steps/subscriptions.ts';
import { busyEntitySteps } from './steps/busy-entities.ts';
import { slowTriggerSteps } from './steps/slow-triggers.ts';
import { triggerSteps } from './steps/triggers.ts';
import { secondProviderSteps } from './steps/two-providers.ts';
import { shrink } from './shrink.ts';

/** A run ends with these, in this order. There, the weight of each is its probability. */
const closingSteps = {
  ...visitorSteps,
  ...providerSteps,
  ...clientSessionSteps,
  ...deletedDataSteps,
  ...pageSteps,
  ...olderDataSteps,
  ...answerSteps,
  ...pictureSteps,
  ...aggregateSteps,
  ...filteredListSteps,
  ...namesakeSteps,
  ...creationTimeSteps,
  ...routeSteps,
  ...guardSteps,
  ...strictWriteSteps,
  ...undeclaredPropertySteps,
  ...keySteps,
  ...questionSteps,
  ...triggerSteps,
  ...myDataSteps,
  ...takeDownSteps,
  ...secondProviderSteps,
  ...unusedUploadSteps,
  ...slowTriggerSteps,
  ...lostFileSteps,
  ...signInLinkSteps,
  ...liveFunctionSteps,
  ...carelessSteps,
  ...keyedJobSteps,
  ...busyEntitySteps,
  ...personJobSteps,
};
const closingNames = Object.keys(closingSteps);
const steps = new Map<string, Step>(
  Object.entries({
    ...mutationSteps,
    ...functionSteps,
    ...fileSteps,
    ...readSteps,
    ...pathSteps,
    ...ruleSteps,
    ...subscriptionSteps,
    ...peopleSteps,
    ...operationSteps,
    ...closingSteps,
    ...roleSteps,
  }),
);
/** Steps whose names match are drawn ten times as often. */
const focus = process.env['PRODUCT_FOCUS'];
const weights = Object.fromEntries(
  [...steps].map(([name, { weight }]) => [name, focus && name.match(focus) ? 10 * weight : weight]),
);
export const allKinds: readonly string[] = [...Object.values(kinds).flat(), ...features, ...steps.keys()];

/** The closing steps come after these. */
const stepsOfRun = 200;
/** So many steps fill the graph before the others are drawn. */
const firstSteps = 16;
const shrinkMs = 1_000 * Number(process.env['PRODUCT_SHRINK_SECONDS'] ?? 60);

export interface Playing {
  readonly seed: number;
  /** What is not left to chance. */
  readonly setup?: Partial<Setup>;
  /** Counts how often each kind has occurred. */
  readonly seen: Map<string, number>;
}

export async function play(playing: Playing): Promise<void> {
  const chosen = process.env['PRODUCT_STEPS']?.split(',').map(Number);
  const all = chosen ?? Array.from({ length: stepsOfRun + closingNames.length }, (_, nth) => nth + 1);
  const first = await attempt(playing, all);
  if (first === null) return;
  process.stdout.write(`PRODUCT_SEED=${playing.seed} has failed, and is being shrunk\n`);
  const { played, report } = await shrink(
    first,
    (positions) => attempt(playing, positions),
    shrinkMs === 0 ? AbortSignal.abort() : AbortSignal.timeout(shrinkMs),
  );
  const ofFocus = focus ? `PRODUCT_FOCUS='${focus}' ` : '';
  // A summary shows only the beginning of a message, and that of its cause.
  throw new Error(`${ofFocus}PRODUCT_SEED=${playing.seed} PRODUCT_STEPS=${played.join()}\n${report}`, {
    cause: first.error,
  });
}

/** Plays the steps at these positions of the run. Returns null if nothing is wrong. */
async function attempt({ seed, seen, setup: given }: Playing, positions: readonly number[]) {
  const saw = (kind: string): void => void seen.set(kind, (seen.get(kind) ?? 0) + 1);
  const draws = new Draws(seed, 0);
  const [app, setup] = [drawApp(draws), { ...drawSetup(draws, seed), ...given }];
  for (const [kind, isSo] of Object.entries(kindsOf(app, setup))) if (isSo) saw(kind);
  const run = new Run(setup, app, saw);
  const played: number[] = [];
  try {
    await run.site.newCluster();
    await run.sendPictures();
    const outsiders = [run.as(null), run.as(draws.pick(handles.slice(0, -1)))];
    for (const position of positions) {
      played.push(position);
      if (app.hasRules && setup.isWatched && position > firstSteps) run.outsiders.watch(run.history, outsiders);
      await playStep(run, { seed, position }, saw);
      run.outsiders.check(run.history);
    }
    await checkLive(run);
    await run.outsiders.catchUp(run.history);
    await run.audit();
    await auditPeople(run, draws);
    await auditTables(run.site, run.graph);
    run.forgetQueries();
    await run.site.close();
    deepStrictEqual(run.site.errors, []);
    return null;
  } catch (error) {
    const report = [inspect(setup), schemaOf(app), ...run.trace, ...run.site.errors, inspect(error, { depth: 0 })];
    return { played, error, report: shortened(report.join('\n')) };
  } finally {
    run.forgetQueries();
    await run.site.close();
  }
}

interface Place {
  readonly seed: number;
  readonly position: number;
}

async function playStep(run: Run, place: Place, saw: (kind: string) => void): Promise<void> {
  const { seed, position } = place;
  const draws = new Draws(seed, position);
  const handle = handles.slice(0, -1)[position - 1];
  if (handle !== undefined) return join(run, draws, handle);
  if (position <= firstSteps)
    return sendTyped(run, draws, run.operator, run.changes(draws, 'operator').one(run.graph, { act: 'create' }));
  const name = drawStep(draws, place);
  if (name === undefined) return;
  run.trace.push(`— ${position}: ${name}`);
  try {
    await steps.get(name)?.play(run, draws);
    saw(name);
  } catch (error) {
    if (!(error instanceof NotApplicable)) throw error;
  }
  deepStrictEqual(run.site.errors, []);
}

function drawStep(draws: Draws, { position }: Place): string | undefined {
  const closing = closingNames[position - stepsOfRun - 1];
  if (closing !== undefined) return draws.maybe(weights[closing] ?? 0, () => closing);
  const onlyAtEnd = draws.isOfEarlySeed ? closingSteps : draws.isOfLateSeed ? {} : strictWriteSteps;
  const notDrawn = {
    ...signInLinkSteps,
    ...onlyAtEnd,
    ...lostFileSteps,
    ...carelessSteps,
    ...keyedJobSteps,
    ...busyEntitySteps,
    ...personJobSteps,
    ...liveFunctionSteps,
    ...undeclaredPropertySteps,
    ...keySteps,
    ...triggerSteps,
    ...slowTriggerSteps,
    ...myDataSteps,
    ...takeDownSteps,
    ...unusedUploadSteps,
    ...secondProviderSteps,
    ...(!draws.hasRoles && roleSteps),
    ...(!draws.hasQuestions && questionSteps),
  };
  const names = [...steps.keys()].filter((name) => !(name in notDrawn));
  return draws.pickByWeight(names, weights);
}

function drawSetup(draws: Draws, seed: number): Setup {
  const [lagMs, isCacheTiny] = [draws.pick([0, 15]), draws.chance(0.3)];
  const host = draws.chance(0.2) ? 'start()' : 'in process';
  const nodes = host === 'start()' ? 1 : draws.pick([1, 3]);
  const gatewayThreads = host === 'in process' && draws.chance(0.25) ? (nodes === 1 ? 2 : 1) : 0;
  const isPreloaded = !isCacheTiny || draws.chance(0.5);
  return {
    host,
    nodes,
    gatewayThreads,
    lagMs: host === 'start()' ? 0 : lagMs,
    isCacheTiny,
    isPreloaded,
    // A draw would change the runs of the fixed seeds.
    cachesAnswers: seed % 10 !== 6,
    servesPages: seed % 2 === 1,
    usesReadyPorts: host === 'in process' && seed % 10 === 7,
    isWatched: isPreloaded || draws.chance(0.3),
  };
}

function kindsOf(app: App, setup: Setup): Record<(typeof kinds)['app' | 'cluster'][number], boolean> {
  const properties = app.types.flatMap((type) => type.properties);
  const memberships = app.types.find(({ name }) => app.hasMemberships && name === 'Loan');
  return {
    'the social graph': app.isSocial,
    'no social graph': !app.isSocial,
    accounts: app.hasAccounts,
    'no accounts': !app.hasAccounts,
    'no rules': !app.hasRules,
    'a schema with forgotten grants': app.forgetsGrants,
    'named rights': app.types.some(({ named }) => named !== undefined),
    'a key': app.types.some(({ key }) => key === 'code'),
    'a unique property': properties.some(({ isUnique }) => isUnique),
    'a unique combination': app.types.some(({ combination }) => combination !== undefined),
    'unique memberships': memberships?.combination !== undefined,
    'memberships that may repeat': memberships !== undefined && memberships.combination === undefined,
    'a default': properties.some((property) => property.default !== undefined),
    'a constraint': properties.some(({ max }) => max !== undefined),
    'a required association': app.fields.some(({ isRequired }) => isRequired),
    'a required association that is nullable': app.fields.some(({ isNullable }) => isNullable),
    'a cascade': app.fields.some(({ onDelete }) => onDelete === 'CASCADE'),
    'a private property': properties.some(({ read }) => read !== undefined),
    'a private property with a default': properties.some(
      (each) => each.read !== undefined && each.default !== undefined,
    ),
    'a computed property': properties.some(({ computed }) => computed !== undefined),
    'a computed property with a condition': properties.some(({ computed }) => computed?.where !== undefined),
    'a computed minimum or maximum': properties.some(({ computed }) => ['min', 'max'].includes(computed?.by ?? '')),
    'a picture': properties.some(({ kind }) => kind === 'Picture'),
    'a property of an association': app.fields.some(({ hasRank }) => hasRank),
    'an association without an inverse': app.fields.some(({ isOneWay }) => isOneWay),
    'an association without stated names': app.fields.some(({ spelling }) => spelling === 'short'),
    'the other end of a stated association': app.fields.some(
      ({ spelling, inverse }) => spelling === 'of' && fieldOf(app, inverse).spelling === undefined,
    ),
    'a function of a type': app.types.some(({ guard }) => guard !== undefined),
    'an interface': app.abstractTypes.some(({ kind }) => kind === 'interface'),
    'a property that repeats that of its interface': properties.some(
      ({ inherited, read }) => inherited === 'repeated' && read,
    ),
    'a union': app.abstractTypes.some(({ kind }) => kind === 'union'),
    'one node': setup.nodes === 1,
    'three nodes': setup.nodes === 3,
    'gateway threads': setup.gatewayThreads > 0,
    'pages of the app': setup.servesPages,
    'ready ports': setup.usesReadyPorts,
    'a lagging database': setup.lagMs > 0,
    'a tiny cache': setup.isCacheTiny,
    'no cached answers': !setup.cachesAnswers,
    'a preloaded cache': setup.isPreloaded,
    'a cache that begins empty': !setup.isPreloaded,
  };
}
