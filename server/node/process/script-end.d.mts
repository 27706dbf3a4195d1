export function whenScriptEnds(command: string, then: () => void): void;
export function whenParentIsGone(then: () => void): void;
