/** Finds the hub addresses to include in invitations. */

import { X509Certificate } from 'node:crypto';
import os from 'node:os';
import { createHubAddress, isLoopbackHost, parseHubAddress } from '../../core/model/protocol/hub-address';
import type { PublicAddress } from '../../core/model/protocol/public-address';
import { CERTIFICATE_AUTHORITY } from '../../core/model/protocol/token';

/** Matches container and VM interfaces, whose addresses aren't reachable from other machines. */
const VIRTUAL_INTERFACE = /^(?:docker|br-|veth|virbr|cni|flannel|lxc|podman|vEthernet)/;

/** Matches link-local addresses, such as `fe80::1` or `169.254.0.7`. They are unusable without an interface name. */
const LINK_LOCAL_ADDRESS = /^(?:fe80:|169\.254\.)/i;
/** Matches each host name in a certificate's list, such as `DNS:hub.example.com, IP Address:10.0.0.1`. */
const DNS_NAMES = /(?<=DNS:)[\w.-]+/g;

function listMachineAddresses(): readonly string[] {
  const networks = Object.entries(os.networkInterfaces()).filter(([name]) => !VIRTUAL_INTERFACE.test(name));
  const addresses = networks
    .flatMap(([, interfaceAddresses]) => interfaceAddresses ?? [])
    .filter(({ internal }) => !internal);
  const usableAddresses = addresses.filter(({ address }) => !LINK_LOCAL_ADDRESS.test(address));
  const ipv4Addresses = usableAddresses.filter(({ family }) => family === 'IPv4');
  // Prefer IPv4, because the brackets around IPv6 addresses need quoting in a shell.
  return (ipv4Addresses.length > 0 ? ipv4Addresses : usableAddresses).map(({ address }) => address);
}

/**
 * Returns the hub's addresses.
 * @param listenAddress the listen address; a wildcard expands to all of the machine's addresses
 */
export function findAdvertisedAddresses(
  listenAddress: string,
  announcedAddresses: readonly string[],
): readonly string[] {
  if (announcedAddresses.length > 0) return announcedAddresses;
  const { host, port } = parseHubAddress(listenAddress);
  const isWildcard = host === '0.0.0.0' || host === '::';
  if (!isWildcard) return [listenAddress];
  const localAddresses = listMachineAddresses().map((address) => createHubAddress(address, port));
  return localAddresses.length === 0 ? [listenAddress] : localAddresses;
}

export const isLoopbackOnly = (addresses: readonly string[]): boolean =>
  addresses.every((address) => isLoopbackHost(parseHubAddress(address).host));

/**
 * Returns an address that the operator's certificate covers. The hub presents that certificate only to a client whose
 * TLS handshake has a host name (SNI) or offers HTTP/2. Many agents do neither when they connect to an IP address.
 */
export function findCertifiedAddress(addresses: readonly string[], cert: string): string {
  const certificate = new X509Certificate(cert);
  const certifiedAddress = addresses.find(
    (address) => certificate.checkHost(parseHubAddress(address).host) !== undefined,
  );

  // If the certificate covers none of them, use one of its own names. Prefer a loopback name such as `localhost` if the
  // hub has only loopback addresses, and another name otherwise.
  const names = certificate.subjectAltName?.match(DNS_NAMES) ?? [];
  const name = names.find((hostName) => isLoopbackHost(hostName) === isLoopbackOnly(addresses)) ?? names[0];
  const { port, text } = parseHubAddress(addresses[0] ?? '');
  return certifiedAddress ?? (name === undefined ? text : createHubAddress(name, port));
}

/** Browsers trust only a proxy or the operator's certificate, because they can't verify a hub key. */
const findTrustedAddress = ({ addresses, trust }: PublicAddress, cert: string | undefined): string | undefined =>
  trust === CERTIFICATE_AUTHORITY ? addresses[0] : cert && findCertifiedAddress(addresses, cert);

const toOrigin = (address: string): string => new URL(`https://${address}`).origin;

/** Returns the origin at which browsers can open the web UI, if only on the hub's machine. */
export function findTrustedOrigin(publicAddress: PublicAddress, cert: string | undefined): string | undefined {
  const address = findTrustedAddress(publicAddress, cert);
  return address && toOrigin(address);
}

/** Returns the origin at which browsers on other machines can open the web UI. */
export function findWebAddress(publicAddress: PublicAddress, cert: string | undefined): string | undefined {
  const address = findTrustedAddress(publicAddress, cert);
  return address === undefined || isLoopbackOnly([address]) ? undefined : toOrigin(address);
}
