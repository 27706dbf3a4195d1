import type { ReactNode } from 'react';
import { ownRole } from '../connection/token.ts';
import { viewedPerson } from '../connection/viewed-person.ts';
import { Observable, useObservable } from '../parts/observable.ts';
import { store, stored, tabStorage } from '../parts/stored.ts';

const STORAGE_KEY = 'instaface.plans';

/** It is kept for the tab, since viewing as a person loads the page again. */
const wantsPlans = new Observable(stored(tabStorage, STORAGE_KEY) !== false);

/** The `extensions` of an operation. A node ignores the option unless an operator sends it. */
export function plansOption(): Readonly<Record<string, unknown>> | undefined {
  return wantsPlans.get() ? { instaface: { plans: true } } : undefined;
}

/** Lets operators turn plans off. They then see what other clients get, such as a cached response. */
export function PlansSwitch(): ReactNode {
  const isOn = useObservable(wantsPlans);
  if (useObservable(ownRole) !== 'operate' && viewedPerson === null) return null;
  const turn = (next: boolean): void => {
    store(tabStorage, STORAGE_KEY, next);
    wantsPlans.set(next);
  };
  return (
    <label
      className="check"
      title="Shows how each list was read. The answer then never comes from the cache of responses."
    >
      <input type="checkbox" checked={isOn} onChange={({ target }) => turn(target.checked)} />
      Plans
    </label>
  );
}
