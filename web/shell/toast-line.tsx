import { Check, Hourglass, TriangleAlert, X } from 'lucide-react';
import type { ReactNode } from 'react';
import { IconButton } from '../parts/icon-button.tsx';
import { dismissToast, type Toast } from '../parts/toasts.ts';
import '../styles/toasts.css';
import { useSeesEngine } from '../parts/use-sees-engine.ts';

const ICONS: Record<Toast['tone'], typeof Check> = { ok: Check, bad: TriangleAlert, wait: Hourglass };

export function ToastLine({ toast }: { readonly toast: Toast }): ReactNode {
  const act = toast.retry ?? toast.undo ?? null;
  const Icon = ICONS[toast.tone];
  const isOfEngine = /^committed #|^[A-Z_]+$/.test(toast.note);
  const note = useSeesEngine() || !isOfEngine ? toast.note : '';
  return (
    <div className={`toast toast-${toast.tone}`}>
      <Icon size={16} aria-hidden />
      <p>
        <bdi>{toast.text}</bdi> <span className="figure faint">{note}</span>
      </p>
      {act === null ? null : (
        <button
          type="button"
          className="button"
          onClick={() => {
            dismissToast(toast.id);
            act();
          }}
        >
          {toast.retry === null ? (toast.undoLabel ?? 'Undo') : 'Retry'}
        </button>
      )}
      <IconButton icon={X} size={14} label="Dismiss" onClick={() => dismissToast(toast.id)} />
    </div>
  );
}
