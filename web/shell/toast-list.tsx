import { useEffect, type ReactNode } from 'react';
import { ChoiceElsewhere, CutOffNotice, ToastLine } from '../chunks.tsx';
import { useIsCutOff } from '../cluster/telemetry/cluster-feed.ts';
import { lateQueries } from '../connection/answers.ts';
import { useConnection } from '../connection/page-client.ts';
import { choiceElsewhere } from '../social/actions/acting-person.ts';
import { passOfflineToasts, toasts } from '../parts/toasts.ts';
import { useObservable } from '../parts/observable.ts';

export function ToastList(): ReactNode {
  const shown = useObservable(toasts);
  const isAsked = useObservable(choiceElsewhere) !== null;
  const isCutOff = useIsCutOff();
  const isLate = useObservable(lateQueries) > 0;
  const isLive = useConnection().kind === 'live';
  useEffect(() => {
    if (isLive) passOfflineToasts();
  }, [isLive]);
  return (
    <div className="toasts" role="status" aria-live="polite">
      {isCutOff ? <CutOffNotice /> : null}
      {isLate && !isCutOff ? (
        <p className="toast toast-warn">Some of this page is not up to date. Still trying.</p>
      ) : null}
      {isAsked ? <ChoiceElsewhere /> : null}
      {shown.map((toast) => (
        <ToastLine key={toast.id} toast={toast} />
      ))}
    </div>
  );
}
