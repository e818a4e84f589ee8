/** A visit is short, and Node would only collect the garbage of many. By then the process has grown, and stays so. */
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { lazy } from '../../core/lazy';

/** Gives a function that collects this thread's garbage; with `minor` only the newest, which is quick. */
export const collector = lazy(() => {
  setFlagsFromString('--expose-gc');
  return runInNewContext('gc') as (options?: { readonly type: 'minor' }) => void;
});
