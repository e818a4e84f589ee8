/** `ctx status` in a repository that has ADRs ("records"), and no `.context`. */

import type { ProgramIo } from '../../../core/base/program-io';
import { findReadableProject, getFoundRecords } from '../../../core/client/records/find-project';
import { NO_HUB_MESSAGE, resolveReaderProject } from '../../../core/client/setup/reader-project';
import { readConnection } from '../../../core/client/state/connection-file';
import { isImportable } from '../../../core/documents/records/formats/source-locations';
import { chooseWording } from '../../../core/model/entry/wording';
import { formatJsonOutput, pluralize, sanitizeLine } from '../../common/output';

/** @returns whether the status is complete. For a user with a hub it isn't, and the caller adds the hub's part. */
export async function showRecordStatus(isJson: boolean, io: ProgramIo): Promise<boolean> {
  const paths = await findReadableProject(io.cwd, io.env);
  const found = paths && getFoundRecords(paths);
  if (paths === undefined || found === undefined) return false;

  const { count: records, warnings } = found;
  const folders = (await found.read()).collection.folders.map((folder) => folder || '.');
  const hub = await readConnection(await resolveReaderProject(paths, io.env), io.env);
  // Programs rely on the JSON that they got before a hub's host could read it.
  const hasHub = hub !== undefined && !(isJson && hub.own_hub === true);

  if (!isJson) {
    const places = folders.map((folder) => (isImportable(folder) ? folder : `${folder}/`));
    const summary = `${pluralize(records, chooseWording(io).adrInFull)} in ${places.join(', ')}. To check the log, run "ctx review".`;
    const lines = [summary, ...warnings];
    if (!hasHub) lines.push(NO_HUB_MESSAGE);
    io.stdout(`${lines.map(sanitizeLine).join('\n')}\n`);
  } else if (!hasHub) {
    io.stdout(formatJsonOutput('record_status', { records, folders }));
  }
  return !hasHub;
}
