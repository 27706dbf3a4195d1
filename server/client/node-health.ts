import { overHttp1 } from './over-http1.ts';

/** The body of `/health/ready`. */
export type Health = Readonly<Record<string, unknown>> & { readonly ready: boolean };

/** The answer of `/health/ready`; null if no node answers there. */
export async function healthAt(url: string, timeoutMs: number): Promise<Health | null> {
  try {
    const response = await fetch(`${url}/health/ready`, { signal: AbortSignal.timeout(timeoutMs), ...overHttp1() });
    const body: unknown = await response.json();
    return typeof body === 'object' && body !== null ? { ...body, ready: response.ok } : null;
  } catch {
    return null;
  }
}

/** The problems that a node reports although it serves. */
export function degradedIn(health: Health | null): readonly string[] {
  const degraded = health?.['degraded'];
  return Array.isArray(degraded) ? degraded.map(String) : [];
}
