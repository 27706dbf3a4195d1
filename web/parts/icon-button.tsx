import type { LucideIcon } from 'lucide-react';
import type { ComponentProps, ReactNode } from 'react';

interface IconButtonProps extends ComponentProps<'button'> {
  readonly icon: LucideIcon;
  readonly size: number;
  /** Its name for screen readers. */
  readonly label: string;
}

export function IconButton({ icon: Icon, size, label, ...button }: IconButtonProps): ReactNode {
  return (
    <button type="button" className="icon-button" aria-label={label} {...button}>
      <Icon size={size} aria-hidden />
    </button>
  );
}
