/** Finds out whether a repository has anything to publish, without downloading its history. */

import { onHubError } from '../../../core/base/errors';
import { removeClone } from '../clones';
import type { Remote, Survey } from '../messages';
import type { PassContext } from '../pass-context';

/** A clone belongs to a repository and a folder in it. No project can have this folder, so no mirror has this clone. */
const SURVEY_FOLDER = '..';

export interface SurveyResult extends Survey {
  /** Undefined for an empty repository. */
  readonly commit?: string;
}

/** @param previous is returned as it is if the branch hasn't changed since */
export function surveyRepository(
  { clones, process }: PassContext,
  remote: Remote,
  branch: string,
  previous: SurveyResult | undefined,
  signal: AbortSignal,
): Promise<SurveyResult> {
  // A mirror's clone needs the history, so this one is separate.
  return clones.use({ url: remote.url, folder: SURVEY_FOLDER }, async (clone) => {
    const source = { ...remote, clone, branch };
    const tip = await process.call('check', source, signal).catch(onHubError(() => undefined, 'bad_data'));
    if (tip === undefined) return { isProject: false };
    if (tip.commit === previous?.commit) return previous;
    try {
      // Fetch only the list of files. If the answer depends on some files' content, fetch those and survey again.
      await process.call('peek', source, signal);
      const { missingBlobs: blobs, ...survey } = await process.call('survey', { clone, hasBlobs: false }, signal);
      if (blobs === undefined) return { ...survey, commit: tip.commit };
      await process.call('peek', { ...source, blobs }, signal);
      return { ...(await process.call('survey', { clone, hasBlobs: true }, signal)), commit: tip.commit };
    } finally {
      await removeClone(clone);
    }
  });
}
