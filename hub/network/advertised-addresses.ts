/** Finds the hub addresses to include in invitations. */
import { X509Certificate } from 'node:crypto';
import os from 'node:os';
import { createHubAddress, isLoopbackHost, parseHubAddress } from '../../core/protocol/hub-address';

/** Matches container and VM interfaces, whose addresses aren't reachable from other machines. */
const INNER_NETWORK = /^(?:docker|br-|veth|virbr|cni|flannel|lxc|podman|vEthernet)/;

function machineAddresses(): readonly string[] {
  const networks = Object.entries(os.networkInterfaces()).filter(([name]) => !INNER_NETWORK.test(name));
  const addresses = networks.flatMap(([, each]) => each ?? []).filter(({ internal }) => !internal);
  // Link-local addresses are unusable without an interface name.
  const usable = addresses.filter(({ address }) => !/^(?:fe80:|169\.254\.)/i.test(address));
  const short = usable.filter(({ family }) => family === 'IPv4');
  // Prefer IPv4, because the brackets around IPv6 addresses need quoting in a shell.
  return (short.length > 0 ? short : usable).map(({ address }) => address);
}

/**
 * Returns the hub's addresses.
 * @param listening the listen address; a wildcard expands to all of the machine's addresses
 */
export function findAdvertisedAddresses(listening: string, announced: readonly string[]): readonly string[] {
  if (announced.length > 0) return announced;
  const { host, port } = parseHubAddress(listening);
  if (host !== '0.0.0.0' && host !== '::') return [listening];
  const own = machineAddresses().map((each) => createHubAddress(each, port));
  return own.length === 0 ? [listening] : own;
}

export const isLoopbackOnly = (addresses: readonly string[]): boolean =>
  addresses.every((each) => isLoopbackHost(parseHubAddress(each).host));

/**
 * Returns an address covered by the operator's certificate. Many agents receive that certificate only when they connect
 * by host name, because they don't send SNI otherwise.
 */
export function findCertifiedAddress(addresses: readonly string[], cert: string): string {
  const certificate = new X509Certificate(cert);
  const named = addresses.find((each) => certificate.checkHost(parseHubAddress(each).host) !== undefined);
  const names = certificate.subjectAltName?.match(/(?<=DNS:)[\w.-]+/g) ?? [];
  const name = names.find((each) => isLoopbackHost(each) === isLoopbackOnly(addresses)) ?? names[0];
  const { port, text } = parseHubAddress(addresses[0] ?? '');
  return named ?? (name === undefined ? text : createHubAddress(name, port));
}
