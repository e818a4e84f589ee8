/**
 * Finds out which of this machine's hubs is at a new address. Sends no token, because the server could be anyone's.
 *
 * `move-hub.ts` calls this. A "key" is the public key of a hub's TLS certificate. A `Trust` says how to verify a
 * server: it is either the hash of that key (its "pin"), or `CERTIFICATE_AUTHORITY`.
 */

import { createPublicKey, randomBytes, verify } from 'node:crypto';
import { HubError, onHubError } from '../../base/errors';
import { REQUEST_TIMEOUT_MS } from '../../base/limits';
import { computeKeyPin } from '../../machine/tls-pinning';
import { parseHubAddress } from '../../model/protocol/hub-address';
import {
  formatIdentityStatement,
  IDENTITY_PATH,
  type IdentityProof,
  identityProofSchema,
} from '../../model/protocol/hub-identity';
import { CERTIFICATE_AUTHORITY, isTrust, type Trust } from '../../model/protocol/token';
import { dialWithTimeout } from '../transport/connect';
import { sendSignInRequest } from '../transport/sign-in-request';
import type { UsedHub } from './used-hubs';

/** All of its hubs have the same ID. */
export interface IdentifiedServer {
  readonly address: string;
  readonly trust: Trust;
  /** The hubs whose key or certificate the server has. */
  readonly provenHubs: readonly UsedHub[];
  /** The hubs that the server may be, although nothing proves it. */
  readonly claimedHubs: readonly UsedHub[];
  /** Why the claim couldn't be verified. */
  readonly doubt: string;
}

const listKeys = ({ names }: UsedHub): readonly Trust[] => names.filter(isTrust);

/** The server used one of the hub's keys, in the TLS handshake or to sign the challenge and its address. */
const isProvenByKey = (hub: UsedHub, key: Trust | undefined): boolean => listKeys(hub).includes(key ?? '');

/**
 * A certificate authority vouched for the address at which this machine joined the hub. A route's other addresses prove
 * nothing, because any hub can list any address as one of its nodes.
 */
const isProvenByCertificate = ({ routes }: UsedHub, address: string): boolean =>
  routes.some(({ trust, addresses }) => trust === CERTIFICATE_AUTHORITY && addresses[0] === address);

/** @returns the pin of the key that signed the challenge, if the signature is valid */
function findSigner(proof: IdentityProof, challenge: string): Trust | undefined {
  try {
    const key = createPublicKey({ key: Buffer.from(proof.key, 'base64url'), type: 'spki', format: 'der' });
    const statement = Buffer.from(formatIdentityStatement(proof, challenge));
    return verify('sha256', statement, key, Buffer.from(proof.signature, 'base64url')) ? computeKeyPin(key) : undefined;
  } catch {
    return undefined; // The key is malformed.
  }
}

async function presentsKey(address: string, trust: Trust, signal: AbortSignal | undefined): Promise<boolean> {
  try {
    (await dialWithTimeout(parseHubAddress(address), trust, REQUEST_TIMEOUT_MS, signal)).destroy();
    return true;
  } catch (error) {
    // A proxy may reject a handshake that has no server name.
    if (error instanceof HubError && error.step === 'tls') return false;
    throw error;
  }
}

async function requestProof(address: string, trust: Trust, signal: AbortSignal | undefined) {
  const challenge = randomBytes(32).toString('base64url');
  const call = { path: IDENTITY_PATH, body: { challenge }, responseSchema: identityProofSchema, signal };
  const result = await sendSignInRequest({ addresses: [address], trust }, call).catch(
    onHubError(() => undefined, 'unsupported_version'),
  );
  return result && { ...result.response, signer: findSigner(result.response, challenge) };
}

function describeDoubt(proof: Awaited<ReturnType<typeof requestProof>>, address: string, hubs: readonly UsedHub[]) {
  if (proof === undefined) return 'it is not a hub';
  const keys = hubs.flatMap(listKeys);
  if (keys.length === 0) return "this machine has never seen the hub's key";
  if (!keys.includes(proof.signer ?? '')) return "it doesn't have the hub's key, so it may be an impostor";
  return proof.addresses.length === 0
    ? `the hub wasn't started with --public-address ${address}`
    : `the hub's --public-address is ${proof.addresses.join(',')}`;
}

/**
 * Finds the hubs that a server proves to be, or only claims to be. It first tries each known key in a TLS handshake,
 * and then asks the server to sign a challenge.
 * @param statedTrust how to verify the server, if an invitation or a public address says so
 * @throws HubError `unreachable`, or `wrong_hub` if the server has neither a known key nor a valid certificate
 */
export async function identifyServer(
  address: string,
  statedTrust: Trust | undefined,
  hubs: readonly UsedHub[],
  signal: AbortSignal | undefined,
): Promise<IdentifiedServer> {
  let trust = statedTrust;
  for (const key of new Set(hubs.flatMap(listKeys))) {
    if (trust === undefined && (await presentsKey(address, key, signal))) trust = key;
  }
  trust ??= CERTIFICATE_AUTHORITY;
  const isPinned = trust !== CERTIFICATE_AUTHORITY;

  const proof = await requestProof(address, trust, signal).catch(
    onHubError((cause) => {
      if (statedTrust !== undefined) throw cause;
      const problem = `The server at ${address} has neither your hub's key nor a certificate that this machine trusts. Nothing was sent to it.`;
      const advice =
        "Check the address. If a proxy uses your company's certificate authority, add that to NODE_EXTRA_CA_CERTS. If the hub was replaced, ask for an invitation.";
      throw new HubError('wrong_hub', problem, { cause, step: 'tls', advice });
    }, 'wrong_hub'),
  );

  // The signature is proof only if it also covers this address.
  const signer = proof?.addresses.includes(address) === true ? proof.signer : undefined;
  const provenKey = isPinned ? trust : signer;
  const isProven = (hub: UsedHub): boolean =>
    isProvenByKey(hub, provenKey) || (!isPinned && isProvenByCertificate(hub, address));
  // A hub that is too old gives no proof. Its key still identifies it, so that the session can ask for its upgrade.
  const serverId = proof?.hub ?? hubs.find(isProven)?.hubId;
  const candidates = hubs.filter(({ hubId }) => hubId === serverId);

  const unprovenHubs = candidates.filter((hub) => !isProven(hub) && (!isPinned || listKeys(hub).length === 0));
  const claimedHubs = proof === undefined ? [] : unprovenHubs;
  const doubt = describeDoubt(proof, address, claimedHubs);
  return { address, trust, provenHubs: candidates.filter(isProven), claimedHubs, doubt };
}
