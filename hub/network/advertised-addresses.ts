/** Finds the addresses at which colleagues reach this hub, for its invitations. */
import { X509Certificate } from 'node:crypto';
import os from 'node:os';
import { createHubAddress, isLoopbackHost, parseHubAddress } from '../../core/protocol/hub-address';

/** Networks inside this machine. The same addresses exist on other machines, and lead elsewhere there. */
const INNER_NETWORK = /^(?:docker|br-|veth|virbr|cni|flannel|lxc|podman|vEthernet)/;

function machineAddresses(): readonly string[] {
  const networks = Object.entries(os.networkInterfaces()).filter(([name]) => !INNER_NETWORK.test(name));
  const addresses = networks.flatMap(([, each]) => each ?? []).filter(({ internal }) => !internal);
  // Link-local addresses are valid only together with the name of an interface.
  const usable = addresses.filter(({ address }) => !/^(?:fe80:|169\.254\.)/i.test(address));
  const short = usable.filter(({ family }) => family === 'IPv4');
  // Leave out IPv6 addresses if possible, because their brackets have a meaning in a shell.
  return (short.length > 0 ? short : usable).map(({ address }) => address);
}

/** @param listening where the hub listens; the wildcard address means every address of the machine */
export function findAdvertisedAddresses(listening: string, announced: readonly string[]): readonly string[] {
  if (announced.length > 0) return announced;
  const { host, port } = parseHubAddress(listening);
  if (host !== '0.0.0.0' && host !== '::') return [listening];
  const own = machineAddresses().map((each) => createHubAddress(each, port));
  return own.length === 0 ? [listening] : own;
}

export const isLoopbackOnly = (addresses: readonly string[]): boolean =>
  addresses.every((each) => isLoopbackHost(parseHubAddress(each).host));

/** Where agents can check the operator's certificate: many of them get it only if they ask for a name. */
export function findCertifiedAddress(addresses: readonly string[], cert: string): string {
  const certificate = new X509Certificate(cert);
  const named = addresses.find((each) => certificate.checkHost(parseHubAddress(each).host) !== undefined);
  const names = certificate.subjectAltName?.match(/(?<=DNS:)[\w.-]+/g) ?? [];
  const name = names.find((each) => isLoopbackHost(each) === isLoopbackOnly(addresses)) ?? names[0];
  const { port, text } = parseHubAddress(addresses[0] ?? '');
  return named ?? (name === undefined ? text : createHubAddress(name, port));
}
