/** Whether the node serves an app's pages at `/`. The client is then at `/_/`, and is only for operators. */
export const isBesideApp = document.querySelector('html[data-beside-app]') !== null;
