import { clientRoles, type ClientRole } from '#server/config/config.ts';
import { requestError } from '../client-errors.ts';

/** Throws GraphQLError (FORBIDDEN, status 403) if an operation needs a higher role than the client's. */
export function checkRole(needed: ClientRole, role: ClientRole): void {
  const message = lackOfRole(needed, role);
  if (message !== null) throw requestError('FORBIDDEN', message, { status: 403 });
}

/** Why a client with this role may not do what needs another one. Null: it may. */
export function lackOfRole(needed: ClientRole, role: ClientRole): string | null {
  if (clientRoles.indexOf(role) >= clientRoles.indexOf(needed)) return null;
  return `this needs a token with the role ${needed}; you have the role ${role}`;
}
