import { useId, useEffect, type FormEvent, type ReactNode } from 'react';
import { useMay } from '../connection/token.ts';
import { Observable, useObservable } from '../parts/observable.ts';
import { formatShare } from '../parts/format.ts';
import { OperatorNote } from '../parts/operator-note.tsx';
import { SetBotDocument, type SetBotInput, type BotQuery } from '../generated/later/graphql.ts';
import { graph } from '../connection/page-client.ts';
import { Problem } from '../parts/states.tsx';
import { useAction } from '../parts/use-action.ts';
import { browserStorage } from '../parts/stored.ts';

const STORAGE_KEY = 'instaface.bot-rate';
/** Rate at which a paused bot resumes if this browser has not seen it run. */
const RATE_USUAL = 5;

/** What the reader has edited and not applied. It is still there after a visit to another page. */
const edited = new Observable<Partial<BotDraft> | null>(null);

interface BotSettingsProps {
  readonly settings: Bot['settings'];
  readonly onApplied: () => void;
}

/** The settings of the bot. Fields that the reader has not edited follow changes made elsewhere. */
export function BotSettings({ settings, onApplied }: BotSettingsProps): ReactNode {
  const written = useObservable(edited);
  const action = useAction();
  const draft = { ...draftOf(settings), ...written };
  const changes = changesOf(draft, settings);
  const problem = problemOf(draft);
  const mayOperate = useMay('operate');
  const mayApply = mayOperate && changes !== null && problem === null && !action.isSending;
  const setBot = async (input: SetBotInput): Promise<void> => {
    if ((await graph.mutate(SetBotDocument, { input })).setBot === null) throw new Error('No bot is running.');
    onApplied();
  };
  const apply = (event: FormEvent): void => {
    event.preventDefault();
    if (mayApply) action.run(() => setBot(changes).then(() => edited.set(null)));
  };
  const acts = settings.rate > 0;
  const resumedRate = useResumedRate(settings.rate, problem === null ? draft.rate : 0);
  const toggle = (): void => action.run(() => setBot({ rate: acts ? 0 : resumedRate }));
  return (
    <section aria-labelledby="bot-settings">
      <h2 id="bot-settings">Settings</h2>
      <OperatorNote what="change the bot" />
      <form className="bot-form" onSubmit={apply}>
        <div className="bot-toggle">
          <button
            type="button"
            role="switch"
            className="switch"
            aria-checked={acts}
            aria-label="Acts"
            disabled={!mayOperate}
            onClick={toggle}
          >
            <span className="switch-knob" />
          </button>
          <span className="faint">{acts ? 'Running' : `Paused. It resumes at ${resumedRate} a second.`}</span>
        </div>
        <Fields draft={draft} onChange={(change) => edited.set({ ...written, ...change })} />
        <Problem text={problem ?? action.problem} />
        <div className="buttons">
          {/* Not `disabled`: a button that becomes disabled when it is pressed loses the focus. */}
          <button type="submit" className="button button-primary" aria-disabled={!mayApply}>
            Apply
          </button>
          <button type="button" className="button" aria-disabled={written === null} onClick={() => edited.set(null)}>
            Discard changes
          </button>
        </div>
      </form>
    </section>
  );
}

/** The rate that the reader has entered, or else the last one at which the bot ran, however it was paused. */
function useResumedRate(rate: number, entered: number): number {
  useEffect(() => {
    if (rate > 0) browserStorage.setItem(STORAGE_KEY, `${rate}`);
  }, [rate]);
  return entered || Number(browserStorage.getItem(STORAGE_KEY)) || RATE_USUAL;
}

function Fields({
  draft,
  onChange,
}: {
  readonly draft: BotDraft;
  readonly onChange: (change: Partial<BotDraft>) => void;
}): ReactNode {
  const all = [...draft.mix.values()].reduce((sum, weight) => sum + weight, 0);
  return (
    <>
      <NumberField
        name="Actions per second"
        max={RATE_MAX}
        step="any"
        value={draft.rate}
        onChange={(rate) => onChange({ rate })}
      />
      <NumberField name="Seed" max={SEED_MAX} step={1} value={draft.seed} onChange={(seed) => onChange({ seed })} />
      <fieldset className="bot-mix">
        <legend>Share of each action</legend>
        {[...draft.mix].map(([action, weight]) => (
          <NumberField
            key={action}
            name={action.charAt(0) + action.slice(1).toLowerCase()}
            max={WEIGHT_MAX}
            step={1}
            value={weight}
            note={all > 0 ? formatShare(weight / all) : ''}
            onChange={(next) => onChange({ mix: new Map(draft.mix).set(action, next) })}
          />
        ))}
      </fieldset>
    </>
  );
}

interface NumberFieldProps {
  readonly name: string;
  readonly max: number;
  readonly step: number | 'any';
  readonly value: number;
  readonly note?: string;
  readonly onChange: (value: number) => void;
}

function NumberField({ name, max, step, value, note, onChange }: NumberFieldProps): ReactNode {
  const id = useId();
  return (
    <div className="bot-field">
      <label htmlFor={id}>{name}</label>
      <input
        id={id}
        type="number"
        className="figure"
        min={0}
        max={max}
        step={step}
        required
        value={Number.isNaN(value) ? '' : value}
        onChange={(event) => onChange(event.target.valueAsNumber)}
      />
      {note === undefined ? null : <span className="figure faint">{note}</span>}
    </div>
  );
}

const RATE_MAX = 500;
const SEED_MAX = 2 ** 31 - 1;
const WEIGHT_MAX = 100;

/** The settings of the bot as edited in the form. */
type BotDraft = ReturnType<typeof draftOf>;

export function draftOf({ rate, seed, mix }: Bot['settings']) {
  return { rate, seed, mix: new Map(mix.map(({ action, weight }) => [action, weight])) };
}

/** The settings that differ from the current ones; null if none do. */
export function changesOf(draft: BotDraft, settings: Bot['settings']): SetBotInput | null {
  const before = draftOf(settings);
  const isOtherMix = [...draft.mix].some(([action, weight]) => before.mix.get(action) !== weight);
  const changes: SetBotInput = {
    ...(draft.rate === before.rate ? {} : { rate: draft.rate }),
    ...(draft.seed === before.seed ? {} : { seed: draft.seed }),
    ...(isOtherMix ? { mix: [...draft.mix].map(([action, weight]) => ({ action, weight })) } : {}),
  };
  return Object.keys(changes).length === 0 ? null : changes;
}

/** Why the draft is invalid; null if it is valid. */
export function problemOf({ rate, seed, mix }: BotDraft): string | null {
  const isWithin = (value: number, max: number): boolean => value >= 0 && value <= max;
  if (!isWithin(rate, RATE_MAX)) return `The rate is from 0 to ${RATE_MAX}.`;
  if (!isWithin(seed, SEED_MAX) || !Number.isInteger(seed)) return `The seed is a whole number from 0 to ${SEED_MAX}.`;
  const weights = [...mix.values()];
  if (!weights.every((weight) => isWithin(weight, WEIGHT_MAX) && Number.isInteger(weight)))
    return `A weight is a whole number from 0 to ${WEIGHT_MAX}.`;
  return weights.some((weight) => weight > 0) ? null : 'Something must have a weight above 0.';
}

export type Bot = NonNullable<BotQuery['bot']>;
