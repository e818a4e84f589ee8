/** A node that waits to become part of a cluster. Its port answers health requests and can be asked to stop. */
import { hubAddress } from '../../core/protocol/hub-address';
import { instanceOf, removeHubFile } from '../../core/machine/local-hub/hub-file';
import { SerialQueue } from '../../core/base/serial-queue';
import type { FormingView } from '../cluster/bootstrap';
import { Authenticator } from '../server/authenticator';
import { Gate } from '../server/request-gate';
import { httpRoutes } from '../server/http-routes';
import { ClientDirectory } from '../state/client-directory';
import { NO_CLIENTS } from '../state/client-table';
import { stopAction } from './control-actions';
import type { RunningHubParts } from './running-hub';

type GivenParts = 'config' | 'nonce' | 'control' | 'audit' | 'log' | 'stop' | 'crash';

interface FormingHubParts extends Pick<RunningHubParts, GivenParts> {
  readonly writeFile: (at: { address: string; port: number; waiting: string }) => Promise<void>;
  readonly onWaiting: (message: string) => void;
}

export function formingHub(parts: FormingHubParts): FormingView {
  const { config, nonce, control, audit, log, writeFile, onWaiting, stop, crash } = parts;
  const auth = new Authenticator(new ClientDirectory(NO_CLIENTS), () => undefined, control);
  const gate = new Gate(config.guard, auth, audit, log);
  const writes = new SerialQueue();
  return {
    answer: httpRoutes({
      gate,
      crash,
      health: () => ({ ok: false, degraded: true, instance: instanceOf(nonce) }),
      isReady: () => false,
      control: new Map([['stop', stopAction(stop)]]),
    }),
    waiting: (message) => {
      onWaiting(message);
      const at = { address: hubAddress(config.host, config.port), port: config.port, waiting: message };
      writes
        .run(() => writeFile(at))
        .catch((error: unknown) => log.warn({ err: error }, 'hub.json was not written: only a signal ends this node'));
    },
    done: async () => {
      gate.close();
      await writes.settled();
      removeHubFile(config.dataDir);
    },
  };
}
