/** Node collects garbage too late for the page's index: by then the process has grown, and it does not shrink. */
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { lazy } from '../../core/lazy';

/** Gives a function that collects this thread's garbage; with `minor` only the newest, which is quick. */
export const collector = lazy(() => {
  setFlagsFromString('--expose-gc');
  return runInNewContext('gc') as (options?: { readonly type: 'minor' }) => void;
});
