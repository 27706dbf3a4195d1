import { useSyncExternalStore } from 'react';

/** A store that notifies components when something in it has changed. */
export class ExternalStore {
  private readonly listeners = new Set<() => void>();

  readonly subscribe = (listener: () => void): (() => void) => {
    this.listeners.add(listener);
    return () => {
      this.listeners.delete(listener);
    };
  };

  protected notify(): void {
    for (const listener of this.listeners) listener();
  }
}

/** A value that components read with `useObservable`. `set` notifies them only if the value has changed. */
export class Observable<Value> extends ExternalStore {
  private value: Value;

  constructor(initial: Value) {
    super();
    this.value = initial;
  }

  readonly get = (): Value => this.value;

  set(next: Value): void {
    if (Object.is(next, this.value)) return;
    this.value = next;
    this.notify();
  }
}

export function useObservable<Value>({ subscribe, get }: Pick<Observable<Value>, 'subscribe' | 'get'>): Value {
  return useSyncExternalStore(subscribe, get);
}
