/**
 * A jam stops only the calls that are under way, and a narrow window holds few of them. Spare clients work while a
 * fault inside operations begins, so that it meets dozens of calls at different steps.
 */
import type { Plan } from '../../store/schema.js';
import { isWellKnown } from '../target-traits.js';
import type { Choices } from './choices.js';

/** The number of clients with the spare ones. It stays below the usual limit of 100 connections to a database. */
const CLIENTS = 64;

/** Adds spare clients to a plan with rounds, if they can help. `served` nodes have clients. */
export function withSpareClients(plan: Plan, { target, system, workload }: Choices, served: number): Plan {
  if (workload.takesSpareClients !== true || !plan.nemeses.includes('jam')) return plan;
  if (isWellKnown(target.traits, system)) return plan;
  const concurrency = served * Math.floor(CLIENTS / served);
  return concurrency > plan.concurrency ? { ...plan, concurrency, regularClients: plan.concurrency } : plan;
}
