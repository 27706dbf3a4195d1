import { Link, useLocation } from '@tanstack/react-router';
import { Activity, Bot, CircleHelp, Monitor, Moon, Network, SquareTerminal, Sun, Table2 } from 'lucide-react';
import type { ReactNode } from 'react';
import { pageRoot } from '../connection/page-client.ts';
import { useBeginsWithData, useIsSocial } from '../social/use-declared.ts';
import { isHelpOpen } from '../parts/keyboard.ts';
import { cycleTheme, useTheme, type Theme } from '../parts/theme.ts';

const THEME_ICONS: Record<Theme, typeof Sun> = { system: Monitor, light: Sun, dark: Moon };

const PAGES = [
  { to: '/', name: 'Home', keys: 'g g', Icon: Network },
  { to: '/data', name: 'Data', keys: 'g d', Icon: Table2 },
  { to: '/cluster', name: 'Cluster', keys: 'g c', Icon: Activity },
  { to: '/playground', name: 'Playground', keys: 'g p', Icon: SquareTerminal },
  { to: '/bot', name: 'Bot', keys: 'g b', Icon: Bot },
] as const;

/** The main navigation: a rail at the left, or a bar at the bottom of narrow screens. */
export function Rail(): ReactNode {
  const isSocial = useIsSocial();
  const beginsWithData = useBeginsWithData();
  const isAtStart = useLocation({ select: ({ pathname, search }) => pathname === '/' && search.feed === undefined });
  const pages = PAGES.filter(({ to }) => (to === '/' ? !beginsWithData : to !== '/bot' || isSocial !== false));
  const theme = useTheme();
  const ThemeIcon = THEME_ICONS[theme];
  return (
    <nav className="rail" aria-label="Places">
      <img src={`${pageRoot}/icon.svg`} width={28} height={28} alt="" className="rail-mark" />
      {pages.map(({ to, name, keys, Icon }) => (
        <Link
          key={to}
          to={to}
          className="rail-item"
          activeOptions={{ exact: to === '/', includeSearch: false }}
          {...(to === '/data' && beginsWithData && isAtStart && { 'aria-current': 'page', 'data-status': 'active' })}
          title={`${name} (${keys})`}
        >
          <Icon size={18} aria-hidden />
          <span>{name}</span>
        </Link>
      ))}
      <span className="rail-gap grows" />
      <button
        type="button"
        className="rail-item"
        aria-label={`Theme: ${theme}`}
        title={`Theme: ${theme} (t)`}
        onClick={cycleTheme}
      >
        <ThemeIcon size={18} aria-hidden />
        <span>Theme</span>
      </button>
      <button
        type="button"
        className="rail-item rail-help"
        aria-label="Keyboard shortcuts"
        title="Keyboard shortcuts (?)"
        onClick={() => isHelpOpen.set(true)}
      >
        <CircleHelp size={18} aria-hidden />
        <span>Shortcuts</span>
      </button>
    </nav>
  );
}
