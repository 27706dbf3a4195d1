export { AccountDialog } from '../account/account-dialog.tsx';
export { ActingPersonDialog } from '../social/actions/acting-person-dialog.tsx';
export { OwnTaskDialog } from '../social/actions/own-task-dialog.tsx';
export { Palette } from './palette.tsx';
export { ChoiceElsewhere } from './choice-elsewhere.tsx';
export { Help } from './help.tsx';
export { SignIn, TokenDialog } from './token-dialog.tsx';
export { Cost } from './cost.tsx';
export { ToastLine } from './toast-line.tsx';
