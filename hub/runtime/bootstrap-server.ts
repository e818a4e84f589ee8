/** A minimal server for a node that is waiting to join a cluster. It handles only health checks and stop requests. */

import { SerialQueue } from '../../core/base/serial-queue';
import { deriveInstanceId, removeHubFile } from '../../core/machine/local-hub/hub-file';
import { createHubAddress } from '../../core/model/protocol/hub-address';
import type { BootstrapView } from '../cluster/bootstrap';
import { RequestGate } from '../server/access/request-gate';
import { Authenticator } from '../server/common/authenticator';
import { createHttpHandler } from '../server/http/http-routes';
import { ClientDirectory } from '../state/client-directory';
import { NO_CLIENTS } from '../state/client-table';
import { createStopAction } from './control-actions';
import type { RunningHubDeps } from './running-hub';

type SharedDeps = 'config' | 'nonce' | 'controlToken' | 'audit' | 'log' | 'stop' | 'crash';

interface BootstrapDeps extends Pick<RunningHubDeps, SharedDeps> {
  readonly saveEndpoint: (endpoint: { address: string; port: number; waiting: string }) => Promise<void>;
  readonly onWaiting: (message: string) => void;
}

export function createBootstrapView(deps: BootstrapDeps): BootstrapView {
  const { config, nonce, controlToken, audit, log, saveEndpoint, onWaiting, stop, crash } = deps;
  const auth = new Authenticator(new ClientDirectory(NO_CLIENTS), () => undefined, controlToken);
  const gate = new RequestGate(config.guard, auth, audit, log);
  const writeQueue = new SerialQueue();

  return {
    handleRequest: createHttpHandler({
      gate,
      crash,
      health: () => ({ ok: false, degraded: true, instance: deriveInstanceId(nonce) }),
      isReady: () => false,
      control: new Map([['stop', createStopAction(stop)]]),
    }),
    onWaiting: (message) => {
      onWaiting(message);
      const endpoint = { address: createHubAddress(config.host, config.port), port: config.port, waiting: message };
      writeQueue
        .run(() => saveEndpoint(endpoint))
        .catch((error: unknown) =>
          log.warn({ err: error }, 'failed to write hub.json; this node can only be stopped by a signal'),
        );
    },
    close: async () => {
      gate.close();
      await writeQueue.settled();
      removeHubFile(config.dataDir);
    },
  };
}
