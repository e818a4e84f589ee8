/** Marks a project as mirrored, and reports its passes, without a repository. */
import { requestLocalHub } from '../../core/machine/local-hub/control-client';
import type { HubProcess } from './hub-process';

type Hub = Pick<HubProcess, 'dataDir'>;

export const setMirrored = ({ dataDir }: Hub, project: string): Promise<unknown> =>
  requestLocalHub(dataDir, 'mirror_set', { project, branch: 'main' });

export const clearMirrored = ({ dataDir }: Hub, project: string): Promise<unknown> =>
  requestLocalHub(dataDir, 'mirror_remove', { project });

export const reportPass = ({ dataDir }: Hub, project: string, ok: boolean, commit?: string): Promise<unknown> =>
  requestLocalHub(dataDir, 'mirror_report', { project, ok, commit });
