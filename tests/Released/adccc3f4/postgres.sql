CREATE TABLE public.tenure_election (
    election text NOT NULL,
    token bigint NOT NULL,
    holder text,
    lease_id uuid,
    expires timestamp with time zone NOT NULL
);
INSERT INTO public.tenure_election VALUES ('job', 4, 'worker', '545eae2a-e2da-aa4e-6132-e25174387aa3', '2027-01-04 23:11:45.978083+00');
ALTER TABLE ONLY public.tenure_election
    ADD CONSTRAINT tenure_election_pkey PRIMARY KEY (election);
